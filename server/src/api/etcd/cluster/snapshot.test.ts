import { gunzipSync, gzipSync } from "node:zlib";
import { expect, it, vi } from "vitest";
import { eventuallyPasses } from "../../../../../test/eventually.ts";
import { requestedBackups } from "../../../backup/requested-backup.ts";
import { bounds } from "../../../bounds.ts";
import { HeldHistory } from "../../../node/maintenance/held-history.ts";
import { put, TestMachine } from "../../../state-machine/machine.test-support.ts";
import { gzipPadding, SnapshotStream } from "./snapshot.ts";

/** Starts a Snapshot call at a node that has to install the leader's state before it can read. */
function snapshotAtLateFollower(isRead: boolean) {
  const leader = new TestMachine();
  const lease = leader.lease({ ttlMs: 60_000 });
  leader.session();
  leader.run(put("/a", "1", { lease }));
  const node = {
    machine: new TestMachine().machine,
    heldHistory: new HeldHistory(),
    afterApply: (read: () => void) => read(),
    entryApplied: () => Promise.resolve(),
    renewLeases: (ids: readonly number[], _peek: boolean, done: (timesMs: number[]) => void) =>
      done(ids.map(() => 1_500)),
    read(fresh: () => void) {
      node.machine = leader.machine;
      fresh();
    },
  };
  const blobs: Buffer[] = [];
  const end = vi.fn();
  const write = ({ blob }: { blob: Buffer }, sent: () => void): void => {
    blobs.push(blob);
    if (isRead) sent();
  };
  const headers = { now: () => undefined };
  const call = new SnapshotStream(
    { client: { user: "" }, write, end } as never,
    requestedBackups(node),
    headers as never,
  );
  call.request();
  return { call, blobs, end, lease, held: () => node.heldHistory.own(performance.now()) };
}

it("an etcd snapshot includes state and leases that the node received from the leader while the call was waiting", async () => {
  const { blobs, end, lease } = snapshotAtLateFollower(true);
  await eventuallyPasses(() => expect(end).toHaveBeenCalledWith());
  const lines = gunzipSync(Buffer.concat(blobs)).toString().trimEnd().split("\n");
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { revision: 1, leases: [{ id: lease, ttlMs: 60_000, remainingMs: 1_500, user: "" }] },
    { key: "/a", lease },
    { keys: 1 },
  ]);
});

it("a snapshot releases its revision when the client disconnects", async () => {
  const { call, blobs, held } = snapshotAtLateFollower(false);
  await eventuallyPasses(() => expect(blobs).toHaveLength(1));
  expect(held()).toBe(1);
  call.closed();
  await eventuallyPasses(() => expect(held()).toBe(Number.POSITIVE_INFINITY));
});

it("a snapshot fails and releases its revision when the client stops reading", async () => {
  const timers = vi.spyOn(globalThis, "setTimeout");
  const { blobs, end, held } = snapshotAtLateFollower(false);
  await eventuallyPasses(() => expect(blobs).toHaveLength(1));
  timers.mock.calls.findLast(([, ms]) => ms === bounds.historyHeldMs)?.[0]();
  await eventuallyPasses(() => expect(end).toHaveBeenCalledWith(expect.any(Error)));
  expect(held()).toBe(Number.POSITIVE_INFINITY);
});

it("a snapshot is padded to a length that etcd clients accept, and decompresses unchanged", () => {
  for (let length = 0; length < 1_100; length += 1) {
    const packed = gzipSync(Buffer.from("x".repeat(7)), { level: 0 });
    const bytes = Buffer.concat([packed, gzipSync(Buffer.alloc(length), { level: 0 })]);
    const whole = Buffer.concat([bytes, gzipPadding(bytes.length)]);
    expect(whole.length % 512).toBe(32);
    if (length % 100 === 0) expect(gunzipSync(whole)).toHaveLength(7 + length);
  }
});
