import { existsSync, mkdtempSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client, credentials, Server, ServerCredentials } from "@grpc/grpc-js";
import { pino } from "pino";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { grpcServiceDefinition, PeerService, type SendSnapshotRequest } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { put } from "../../state-machine/machine.test-support.ts";
import { openDataDirectory } from "../../storage/data-directory.ts";
import { diskStorage } from "../../storage/disk-storage.ts";
import { NotEnoughSpace } from "../../storage/errors.ts";
import { StateFile } from "../../storage/state/state-file.ts";
import { firstStart } from "../../transport/handshake.test-support.ts";
import { SnapshotCall } from "../../transport/snapshot-call.ts";
import { type SnapshotProgress, snapshotHandler } from "../../transport/snapshot-service.ts";
import { StateKeeper } from "../state/state-keeper.ts";
import { SnapshotReceiver } from "./snapshot-receiver.ts";
import { type SnapshotLimits, type SnapshotLink, SnapshotSender } from "./snapshot-sender.ts";

const logger = pino({ level: "silent" });
const { streamSnapshot } = grpcServiceDefinition(PeerService);
const LEADER = 1;
/** Small pieces, so that there are many. The retention times are for the tests that advance the clock. */
const limits: SnapshotLimits = {
  snapshotChunkBytesMax: 16_384,
  snapshotPieceTimeoutMs: 10_000,
  snapshotInstallTimeoutMs: 10_000,
  snapshotKeptMs: 60_000,
  snapshotCatchUpMs: 60_000,
};

/** A follower that receives snapshots on its own port. Tests can make it reject or ignore requests. */
class Follower {
  readonly link: SnapshotLink;
  readonly receiver: SnapshotReceiver;
  /** The requests received: the offset of each chunk, or "ask" for a progress query. */
  readonly calls: (number | "ask")[] = [];
  /** Injects a fault into a request. By default the request is accepted. */
  disturb: (piece: SendSnapshotRequest) => Promise<SnapshotProgress> | undefined = () => undefined;
  committed = 0;
  readonly #server: Server;

  private constructor(id: number, dir: string, server: Server, port: number) {
    this.#server = server;
    this.receiver = new SnapshotReceiver(join(dir, `incoming-${id}.db`));
    this.link = {
      peer: id,
      isClosed: false,
      newClient: () => new Client(`127.0.0.1:${port}`, credentials.createInsecure()),
      handshake: {
        ...firstStart,
        clusterId: 1,
        from: LEADER,
        to: id,
        incarnation: "a",
        address: "",
        readdressed: false,
      },
    };
  }

  static async start(id: number, dir: string): Promise<Follower> {
    const server = new Server();
    let follower: Follower | undefined;
    const handler = snapshotHandler(
      {
        receiveSnapshot: async (_, piece) => {
          if (follower === undefined) throw new Error("not started");
          return follower.#take(piece);
        },
      },
      () => ({ id: LEADER }),
      logger,
    );
    server.addService({ streamSnapshot: { ...streamSnapshot } }, { streamSnapshot: handler });
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      );
    });
    follower = new Follower(id, dir, server, port);
    return follower;
  }

  #take(piece: SendSnapshotRequest): Promise<SnapshotProgress> {
    this.calls.push(piece.data.length === 0 ? "ask" : Number(piece.offset));
    return (
      this.disturb(piece) ??
      this.receiver.receive(piece, {
        committedIndex: () => this.committed,
        install: async ({ lastIndex }) => {
          const received = StateFile.open(this.receiver.file);
          const meta = received.meta();
          received.close();
          expect(meta?.appliedIndex).toBe(lastIndex);
          this.committed = lastIndex;
        },
      })
    );
  }

  stop(): void {
    this.#server.forceShutdown();
  }
}

let dir: string;
let state: StateKeeper;
let sender: SnapshotSender;
let followers: Follower[];
let outgoing: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-sender-"));
  const directory = openDataDirectory(dir);
  outgoing = directory.outgoingFile;
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
  followers = [];
  write(40);
  sender = new SnapshotSender({ state, file: outgoing, logger, limits });
});

afterEach(async () => {
  for (const follower of followers) follower.stop();
  await state.close();
  rmSync(dir, { recursive: true, force: true });
});

/** Applies `entries` entries, each with a value of a few kilobytes. */
function write(entries: number, term = 1): void {
  for (let i = 0; i < entries; i++) {
    const index = state.machine.appliedIndex + 1;
    const body = put(`key-${index}`, "v".repeat(4_096));
    state.machine.apply(index, term, [
      { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body },
    ]);
  }
}

async function follower(id: number): Promise<Follower> {
  const started = await Follower.start(id, dir);
  followers.push(started);
  return started;
}

const refuse = (): Promise<SnapshotProgress> => Promise.reject(new Error("the link is broken"));

test("sends a snapshot in pieces, then deletes the copy and retains the log for a while", async () => {
  const behind = await follower(2);
  expect(await sender.send(behind.link, 3)).toBe(40);
  expect(behind.committed).toBe(40);
  expect(behind.calls.length).toBeGreaterThan(5);
  expect(existsSync(outgoing)).toBe(false);
  expect(sender.heldIndex).toBe(40);
  sender.tick(performance.now() + limits.snapshotCatchUpMs);
  expect(sender.heldIndex).toBe(Number.POSITIVE_INFINITY);
});

test.each([rmSync, truncateSync])("makes a new copy after %o of the one that it kept", async (lose) => {
  const behind = await follower(2);
  behind.disturb = refuse;
  await expect(sender.send(behind.link, 3)).rejects.toThrow("the link is broken");
  lose(outgoing);
  behind.disturb = () => undefined;
  expect(await sender.send(behind.link, 3)).toBe(40);
});

test("sends several pieces before the first is acknowledged", async () => {
  const behind = await follower(2);
  const written = vi.spyOn(SnapshotCall.prototype, "write");
  onTestFinished(() => written.mockRestore());
  const target = { committedIndex: () => 0, install: async () => undefined };
  behind.disturb = (piece) =>
    piece.offset === 0n && piece.data.length > 0
      ? eventually(() => written.mock.calls.length >= 4).then(() => behind.receiver.receive(piece, target))
      : undefined;
  expect(await sender.send(behind.link, 3)).toBe(40);
});

test("a transfer does not time out while each piece follows the previous one in time", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const behind = await follower(2);
  const read = vi.spyOn(SnapshotCall.prototype, "read");
  onTestFinished(() => read.mockRestore());
  const answered = () => read.mock.settledResults.filter(({ type }) => type === "fulfilled").length;
  const target = { committedIndex: () => 0, install: async () => undefined };
  const slowly = async (piece: SendSnapshotRequest): Promise<SnapshotProgress> => {
    while (answered() < behind.calls.length - 1) await new Promise(setImmediate);
    vi.advanceTimersByTime(0.9 * limits.snapshotPieceTimeoutMs);
    return await behind.receiver.receive(piece, target);
  };
  behind.disturb = (piece) => (piece.data.length > 0 && piece.offset < 65_536n ? slowly(piece) : undefined);
  expect(await sender.send(behind.link, 3).catch(String)).toBe(40);
});

test("a transfer ends when the link to the follower is closed", async () => {
  const behind = await follower(2);
  const link = { ...behind.link };
  behind.disturb = ({ data }) => {
    link.isClosed = data.length > 0;
    return undefined;
  };
  await expect(sender.send(link, 3)).rejects.toThrow("the link to the member was closed");
});

test("an interrupted transfer resumes with the same copy at the follower's offset", async () => {
  const behind = await follower(2);
  behind.disturb = ({ offset }) => (offset >= 65_536n ? refuse() : undefined);
  await expect(sender.send(behind.link, 3)).rejects.toThrow("the link is broken");
  expect(sender.heldIndex).toBe(40);
  write(5);
  behind.disturb = () => undefined;
  behind.calls.length = 0;
  // The leader was re-elected meanwhile, which must not restart the transfer.
  expect(await sender.send(behind.link, 4)).toBe(40);
  expect(behind.calls.slice(0, 3)).toEqual(["ask", 65_536, 81_920]);
});

test("a snapshot transfer resumes after a lost response", async () => {
  const behind = await follower(2);
  let lost = false;
  behind.disturb = (piece) => {
    if (lost || piece.offset !== 32_768n) return undefined;
    lost = true;
    return behind.receiver
      .receive(piece, { committedIndex: () => 0, install: async () => undefined })
      .then(refuse);
  };
  await expect(sender.send(behind.link, 3)).rejects.toThrow();
  behind.calls.length = 0;
  expect(await sender.send(behind.link, 3)).toBe(40);
  expect(behind.calls.slice(0, 2)).toEqual(["ask", 49_152]);
});

test("snapshots are sent to one follower at a time, and an unresponsive one yields to the next", async () => {
  sender = new SnapshotSender({
    state,
    file: outgoing,
    logger,
    limits: { ...limits, snapshotPieceTimeoutMs: 1_000 },
  });
  const [silent, patient] = [await follower(2), await follower(3)];
  silent.disturb = ({ data, offset }) =>
    data.length > 0 && offset === 32_768n ? new Promise(() => undefined) : undefined;
  const order: number[] = [];
  const first = sender.send(silent.link, 3).catch(() => order.push(2));
  const second = sender.send(patient.link, 3).then(() => order.push(3));
  await first;
  silent.disturb = () => undefined;
  silent.calls.length = 0;
  const again = sender.send(silent.link, 3).then(() => order.push(2));
  await Promise.all([second, again]);
  expect(order).toEqual([2, 3, 2]);
  expect(silent.calls.slice(0, 2)).toEqual(["ask", 32_768]);
  expect(existsSync(outgoing)).toBe(false);
});

test("a follower that is being sent a snapshot is not sent a second one", async () => {
  const behind = await follower(2);
  expect(await Promise.all([sender.send(behind.link, 3), sender.send(behind.link, 4)])).toEqual([40, 40]);
  expect(behind.calls.filter((call) => call === "ask")).toEqual(["ask"]);
});

test("a snapshot with entries from a later term is sent only when it is requested in that term", async () => {
  const behind = await follower(2);
  // The snapshot was requested in term 3, and this node became a follower in term 4 before the copy was made.
  write(1, 4);
  await expect(sender.send(behind.link, 3)).rejects.toThrow("snapshot cancelled: requested in term 3");
  expect(behind.calls).toEqual([]);
  expect(await sender.send(behind.link, 4)).toBe(41);
});

test("the snapshot copy of an interrupted transfer is deleted after an idle timeout", async () => {
  const behind = await follower(2);
  behind.disturb = ({ offset }) => (offset > 0n ? refuse() : undefined);
  await expect(sender.send(behind.link, 3)).rejects.toThrow();
  sender.tick(performance.now());
  expect(existsSync(outgoing)).toBe(true);
  sender.tick(performance.now() + limits.snapshotKeptMs);
  expect(existsSync(outgoing)).toBe(false);
  expect(sender.heldIndex).toBe(Number.POSITIVE_INFINITY);
});

test("a snapshot copy older than the start of the log is replaced", async () => {
  const behind = await follower(2);
  behind.disturb = ({ offset }) => (offset >= 32_768n ? refuse() : undefined);
  await expect(sender.send(behind.link, 3)).rejects.toThrow();
  write(5);
  sender.logStartsAt(40);
  expect(existsSync(outgoing)).toBe(true);
  sender.logStartsAt(41);
  expect(existsSync(outgoing)).toBe(false);
  behind.disturb = () => undefined;
  expect(await sender.send(behind.link, 3)).toBe(45);
  expect(behind.committed).toBe(45);
});

test("a snapshot copy that the follower finds corrupt is recreated", async () => {
  const behind = await follower(2);
  let takes = 0;
  const damaged = { committedIndex: () => 0, install: async () => Promise.reject(new Error("no state")) };
  behind.disturb = (piece) => {
    takes++;
    return behind.receiver.receive(piece, damaged);
  };
  await expect(sender.send(behind.link, 3)).rejects.toThrow("cannot be installed");
  expect(takes).toBeGreaterThan(5);
  expect(existsSync(outgoing)).toBe(false);
  behind.disturb = () => undefined;
  write(1);
  expect(await sender.send(behind.link, 3)).toBe(41);
});

test("no snapshot copy is created if it would use the reserved disk space", async () => {
  await state.close();
  const onDamage = vi.fn();
  state = new StateKeeper({
    directory: openDataDirectory(dir),
    storage: diskStorage,
    reserveBytes: 2 ** 60,
    onDamage,
  });
  sender = new SnapshotSender({ state, file: outgoing, logger, limits });
  await expect(sender.send((await follower(2)).link, 3)).rejects.toThrow("--disk-space-min-bytes");
  expect([existsSync(outgoing), onDamage.mock.calls]).toEqual([false, []]);
});

test.each(["sent", "kept"])(
  "a snapshot copy that is being %s is deleted when free disk space falls to the reserve",
  async (use) => {
    const behind = await follower(2);
    if (use === "kept") behind.disturb = refuse;
    vi.spyOn(state, "checkReserve").mockImplementation(() => {
      throw new NotEnoughSpace("not enough space");
    });
    await expect(sender.send(behind.link, 3)).rejects.toThrow();
    expect(existsSync(outgoing)).toBe(use === "kept");
    sender.tick(performance.now());
    expect(existsSync(outgoing)).toBe(false);
  },
);
