import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { NEWEST_LEVEL } from "#common/feature-levels";
import { eventually, eventuallyPasses } from "../../../test/eventually.ts";
import type { CommandBody } from "../state-machine/index.ts";
import { del, put } from "../state-machine/machine.test-support.ts";
import { openDataDirectory } from "../storage/data-directory.ts";
import { KnownPeers } from "../storage/identity/known-peers.ts";
import { LogStore } from "../storage/log/log-store.ts";
import { nodeBounds } from "./bounds.ts";
import type { Failure } from "./failure.ts";
import type { Node } from "./node.ts";
import { sessionless } from "./requests/proposals.ts";
import { ready, startSingleNode, submit } from "./single-node.test-support.ts";

let folder: string;
let running: (() => Promise<void>)[];
let fatal: unknown[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-node-"));
  running = [];
  fatal = [];
});

afterEach(async () => {
  for (const stop of running) await stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Starts a single-node cluster in the test folder. */
async function start(flags: readonly string[] = [], directory = openDataDirectory(folder)): Promise<Node> {
  const node = await startSingleNode(directory, fatal, flags);
  running.push(() => node.stop());
  return node;
}

function freshRead(node: Node): Promise<Failure | undefined> {
  return new Promise((resolve) => node.read(resolve));
}

it("a node that lacks its directory's feature level does not start, and names that level", async () => {
  const node = await start();
  await eventuallyPasses(() => expect(node.machine.clusterLevel).toBe(NEWEST_LEVEL));
  await node.stop();
  const directory = openDataDirectory(folder);
  const before = directory.identityFile.read();
  await expect(startSingleNode(directory, fatal, [], NEWEST_LEVEL - 1)).rejects.toThrow(
    `start a version with level ${NEWEST_LEVEL}`,
  );
  expect(directory.identityFile.read()).toEqual(before);
});

it("a node does not start on a copy that an earlier version marked without a reason", async () => {
  const node = await start();
  await ready(node);
  await node.stop();
  const { identityFile } = openDataDirectory(folder);
  const marked = { ...identityFile.read(), standing: "disowned" } as const;
  identityFile.write(marked);
  await expect(start()).rejects.toThrow("is not the newest directory");
  expect(identityFile.read()).toEqual(marked);
});

it("a node applies a write, returns its result, and retains it across a restart", async () => {
  const node = await start();
  await ready(node);
  const answers = await Promise.all([submit(node, put("/a", "1")), submit(node, put("/a", "2"))]);
  expect(answers).toMatchObject([{ kind: "put" }, { kind: "put" }]);
  expect(await freshRead(node)).toBeUndefined();
  // The leader's own initial proposals may have just been committed.
  await ready(node);
  expect([node.disk.isLow, node.readiness.reason]).toEqual([false, "ok"]);
  const { hash, appliedIndex } = node.machine;
  for (const stop of running.splice(0)) await stop();

  const again = await start();
  expect(again.machine.appliedIndex).toBe(appliedIndex);
  expect(again.machine.hash).toBe(hash);
  await ready(again);
  expect(await submit(again, put("/a", "3"))).toMatchObject({ kind: "put" });
  expect(fatal).toEqual([]);
});

it("responds to keepalives during a large delete, except for a lease whose revocation is committed", async () => {
  const node = await start();
  await ready(node);
  const keys = Array.from({ length: 16 * nodeBounds.applyStepKeysMax }, (_, key) => `/big/${key}`);
  while (keys.length > 0) await Promise.all(keys.splice(0, 1_024).map((key) => submit(node, put(key, ""))));
  const [kept, revoked] = [1_001, 1_002];
  for (const lease of [kept, revoked])
    await submit(node, { kind: "grant", ttlMs: 600_000, lease, session: false });
  const renew = (lease: number): Promise<unknown> =>
    new Promise((resolve) =>
      node.renewLeases([lease], false, (outcome) => resolve({ outcome, isApplied: node.machine.isApplied })),
    );
  const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

  const deleted = submit(node, del("/big", { subtree: true }));
  const revocation = submit(node, { kind: "revoke", lease: revoked });
  while (node.machine.isApplied) await nextTurn();
  expect(await Promise.all([renew(kept), renew(revoked)])).toMatchObject([
    { outcome: [600_000], isApplied: false },
    { outcome: [0] },
  ]);
  await Promise.all([deleted, revocation]);
  expect(fatal).toEqual([]);
});

it("reads peers.json only after locking the data directory, so that it sees the previous process's last write", async () => {
  const directory = {
    ...openDataDirectory(folder),
    get lockFile(): string {
      new KnownPeers(join(folder, "peers.json")).recordIncarnation(7, "aa");
      return join(folder, "lock");
    },
  };
  const node = await start([], directory);
  expect(node.memberList.incarnationOf(7)).toBe("aa");
});

it("rejects only puts when disk space is low", async () => {
  const low = await start(["--disk-space-min-bytes", String(Number.MAX_SAFE_INTEGER)]);
  const isRefused = async (): Promise<boolean> => {
    const outcome = await submit(low, put("/a", "v"));
    return "code" in outcome && outcome.code === "SPACE_EXCEEDED";
  };
  await eventually(isRefused);
  expect(await submit(low, del("/a"))).toMatchObject({ kind: "delete" });
  const session: CommandBody = { kind: "grant", ttlMs: 5_000, lease: 0, session: true };
  expect(await submit(low, session)).toMatchObject({ kind: "grant" });
  expect(low.disk.isLow).toBe(true);
  await ready(low);
  expect(low.readiness.reason).toContain("low on disk space");
});

it("a stopping node fails pending requests and rejects new ones", async () => {
  const node = await start();
  await ready(node);
  const waiting = [submit(node, put("/a", "1")), freshRead(node)];
  await node.stop();
  expect(await Promise.all(waiting)).toMatchObject([{ code: "UNAVAILABLE" }, { code: "UNAVAILABLE" }]);
  expect(await submit(node, put("/a", "2"))).toMatchObject({ code: "UNAVAILABLE" });
  for (const revision of [0, 1]) {
    const stale = new Promise((resolve) => node.readAt(revision, 60_000, resolve));
    expect(await stale).toMatchObject({ code: "UNAVAILABLE" });
  }
  expect(node.readiness).toEqual({ ready: false, reason: "stopping" });
});

it("a node reports a fatal error once and does no further work", async () => {
  const node = await start();
  await ready(node);
  const broken = new Error("the disk failed");
  node.machine.begin = () => {
    throw broken;
  };
  node.submit(sessionless(put("/a", "1")), () => undefined);
  while (fatal.length === 0) await new Promise((resolve) => setImmediate(resolve));
  expect(await submit(node, put("/a", "2"))).toMatchObject({ code: "UNAVAILABLE" });
  node.peerCalls.disowned(2, "told after the end");
  expect(fatal).toEqual([broken]);
});

it("stops during a sync of the log without applying its entry, and starts again", async () => {
  const node = await start();
  await ready(node);
  const { commit } = LogStore.prototype;
  const stopped = new Promise<void>((resolve) => {
    const spy = vi.spyOn(LogStore.prototype, "commit");
    spy.mockImplementation(function (this: LogStore, change, done) {
      commit.call(this, change, done);
      if (!change.entries.some(({ data }) => Buffer.from(data).includes("/in-flight"))) return;
      spy.mockRestore();
      queueMicrotask(() => resolve(node.stop()));
    });
  });
  expect(await submit(node, put("/in-flight", "1"))).toMatchObject({ code: "OUTCOME_UNKNOWN" });
  await stopped;

  const again = await start();
  await ready(again);
  expect(again.machine.revision).toBe(node.machine.revision + 1);
  expect(fatal).toEqual([]);
});
