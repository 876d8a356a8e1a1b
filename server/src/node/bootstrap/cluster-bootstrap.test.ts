import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { pino } from "pino";
import { afterEach, beforeEach, expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { UnusableDataDirectory } from "../../storage/errors.ts";
import { KnownPeers } from "../../storage/identity/known-peers.ts";
import { addAcquaintanceService } from "../../transport/acquaint-call.ts";
import { plainDialling } from "../../transport/dialling.ts";
import { firstStart } from "../../transport/handshake.test-support.ts";
import type { PeerAddress } from "../../transport/peers.ts";
import { ClusterBootstrap } from "./cluster-bootstrap.ts";

const logger = pino({ level: "silent" });
const CLUSTER = 9;

/** A fake member that responds to the bootstrap requests of a new node. */
class Acquaintance {
  readonly id: number;
  readonly notes: KnownPeers;
  readonly #server = new Server();
  #port = 0;

  constructor(id: number) {
    this.id = id;
    this.notes = new KnownPeers(join(dir, `peers-${id}.json`));
  }

  async listen(removed: readonly number[] = []): Promise<void> {
    const admission = {
      clusterId: CLUSTER,
      self: this.id,
      incarnation: "11",
      historyId: "",
      incarnationOf: () => undefined,
      scope: "",
      onForeignCaller: () => undefined,
      otherIncarnationOf: () => undefined,
      namesOf: () => undefined,
      knownLeader: 0,
      provisionalCallers: new Map(),
      recordStart: () => undefined,
      isRemoved: (id: number) => removed.includes(id),
      timing: { heartbeatMs: 100, electionTimeoutMs: 1_000 },
      waitReason: "forming",
    };
    addAcquaintanceService(this.#server, admission, logger, (id, incarnation) =>
      this.notes.recordIncarnation(id, incarnation),
    );
    this.#port = await new Promise<number>((resolve, reject) => {
      const address = `127.0.0.1:${this.#port}`;
      this.#server.bindAsync(address, ServerCredentials.createInsecure(), (error, port) =>
        error === null ? resolve(port) : reject(error),
      );
    });
  }

  get address(): PeerAddress {
    return { id: this.id, name: `n${this.id}`, address: `127.0.0.1:${this.#port}` };
  }

  stop(): void {
    this.#server.forceShutdown();
  }
}

let dir = "";
let others: Acquaintance[] = [];
let bootstrap: ClusterBootstrap | undefined;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-bootstrap-"));
  others = [new Acquaintance(2), new Acquaintance(3)];
});
afterEach(() => {
  bootstrap?.stop();
  for (const other of others) other.stop();
  rmSync(dir, { recursive: true, force: true });
});

/**
 * Bootstraps a cluster as member 1 with an empty directory. `reasons` collects the reported reasons for
 * waiting.
 */
function form(incarnation: string, reasons: string[] = []): Promise<void> {
  const handshake = {
    ...firstStart,
    clusterId: CLUSTER,
    from: 1,
    incarnation,
    address: "",
    readdressed: false,
  };
  const addresses = others.map(({ address }) => address);
  bootstrap = new ClusterBootstrap({
    others: addresses,
    handshake,
    logger,
    directory: dir,
    dialling: plainDialling,
    onWaiting: (reason) => reasons.push(reason),
    self: { name: "n1", memberId: 1 },
  });
  return bootstrap.run();
}

it("bootstrap completes when every other member has durably recorded this node's data directory ID", async () => {
  for (const other of others) await other.listen();
  await form("aa");
  for (const id of [2, 3]) {
    expect(new KnownPeers(join(dir, `peers-${id}.json`)).incarnationOf(1)).toBe("aa");
  }
});

it("bootstrap can be repeated with the same data directory", async () => {
  for (const other of others) await other.listen();
  await form("aa");
  await form("aa");
});

it("bootstrap fails if any member has recorded a different data directory for this node", async () => {
  for (const other of others) await other.listen();
  others[1]?.notes.recordIncarnation(1, "aa");
  await expect(form("bb")).rejects.toThrow(UnusableDataDirectory);
  await expect(form("bb")).rejects.toThrow(
    /n3 knows a different one for this member.*quorate member replace/,
  );
});

it("bootstrap fails if the member was removed", async () => {
  await others[0]?.listen([1]);
  await expect(form("aa")).rejects.toThrow(/was removed/);
});

it("bootstrap waits for unresponsive members and reports their names", async () => {
  await others[0]?.listen();
  const reasons: string[] = [];
  let formed = false;
  const forming = form("aa", reasons).then(() => {
    formed = true;
  });
  const says =
    "waiting for n3: a new cluster needs all its members at its first start; n3: connection refused";
  await eventually(() => reasons.at(-1)?.startsWith(says) === true);
  expect(formed).toBe(false);
  await eventually(() => others[0]?.notes.incarnationOf(1) === "aa");
  expect(formed).toBe(false);
  bootstrap?.stop();
  await Promise.race([forming, new Promise((resolve) => setTimeout(resolve, 50))]);
  expect(formed).toBe(false);
});

it("a single-node cluster bootstraps without contacting peers", async () => {
  others = [];
  const reasons: string[] = [];
  await form("aa", reasons);
  expect(reasons).toEqual([]);
});
