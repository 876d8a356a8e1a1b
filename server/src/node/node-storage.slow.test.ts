import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import { create } from "@bufbuild/protobuf";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SendSnapshotRequestSchema } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { StateMachine, UNCOUNTED_VALUE_READS_MAX } from "../state-machine/index.ts";
import { put } from "../state-machine/machine.test-support.ts";
import { LogStore } from "../storage/log/log-store.ts";
import { largeValue, temporaryDirectory } from "../storage/state/state.test-support.ts";
import { StateFile } from "../storage/state/state-file.ts";
import { ThreadedState } from "../storage/state/threaded-state.ts";
import { nodeBounds } from "./bounds.ts";
import { nextTurn } from "./next-turn.ts";
import type { Node } from "./node.ts";
import { ready, startSingleNode, submit } from "./single-node.test-support.ts";
import { StateKeeper } from "./state/state-keeper.ts";

let node: Node;
let fatal: unknown[];

beforeEach(async () => {
  fatal = [];
  node = await startSingleNode(temporaryDirectory(), fatal);
  await ready(node);
  await eventually(() => node.machine.historyId !== "");
});

afterEach(async () => {
  await node.stop();
  expect(fatal).toEqual([]);
});

it("applying waits for the state writer when small log entries rewrite large stored values", async () => {
  const bytesMax = 100_000;
  vi.spyOn(nodeBounds, "flushBytesMax", "get").mockReturnValue(bytesMax);
  vi.spyOn(nodeBounds, "unwrittenBytesMax", "get").mockReturnValue(bytesMax);
  await submit(node, put("/a", largeValue(0)));
  const write = vi.spyOn(ThreadedState.prototype, "writeInSteps");
  const results = await Promise.all(
    Array.from({ length: 300 }, () => submit(node, put("/a", "", { ignoreValue: true }))),
  );
  await node.stop();
  expect(results.filter(({ kind }) => kind !== "put")).toEqual([]);
  const largest = Math.max(...write.mock.calls.map(([delta]) => delta.changes.length));
  expect(largest).toBeLessThanOrEqual(bytesMax / largeValue(0).length + UNCOUNTED_VALUE_READS_MAX);
});

/** Builds a snapshot from a leader of the next term that is 100 entries ahead of this node. */
async function laterState() {
  const file = temporaryDirectory().stateFile;
  const { appliedIndex, appliedTerm } = await node.stateCopies.copyTo(file);
  const store = StateFile.open(file);
  const machine = StateMachine.open(store.load(), store);
  for (let step = 1; step <= 100; step += 1) machine.apply(appliedIndex + step, appliedTerm + 1, []);
  store.write(machine.takeDelta());
  store.close();
  const data = readFileSync(file);
  const term = BigInt(machine.appliedTerm);
  const sha256 = createHash("sha256").update(data).digest();
  const snapshot = {
    lastIndex: BigInt(machine.appliedIndex),
    lastTerm: term,
    size: BigInt(data.length),
    sha256,
  };
  return { term, snapshot, data };
}

it("installs a snapshot only after the running sync of its log has ended", async () => {
  const { data, ...announced } = await laterState();
  const { commit } = LogStore.prototype;
  const held: (() => void)[] = [];
  vi.spyOn(LogStore.prototype, "commit").mockImplementationOnce(function (this: LogStore, change, done) {
    commit.call(this, change, (error) => held.push(() => done(error)));
  });
  void submit(node, put("/a"));
  await eventually(() => held.length > 0);
  const prepare = vi.spyOn(StateKeeper.prototype, "prepareInstall");
  const reset = vi.spyOn(LogStore.prototype, "reset");
  await node.peerCalls.receiveSnapshot(2, create(SendSnapshotRequestSchema, announced));
  const received = node.peerCalls.receiveSnapshot(
    2,
    create(SendSnapshotRequestSchema, { ...announced, data, crc32: crc32(data) }),
  );
  await eventually(() => prepare.mock.settledResults[0]?.type === "fulfilled");
  for (let turn = 0; turn < 3; turn += 1) await nextTurn();
  expect(reset).not.toHaveBeenCalled();
  held[0]?.();
  expect(await received).toMatchObject({ installed: true });
  expect(reset).toHaveBeenCalledOnce();
});
