import { describe, expect, it } from "vitest";
import type { Command, CommandBody } from "./command.ts";
import { compare, del, put, range, seeded, subtreeOf, TestMachine, txn } from "./machine.test-support.ts";

const KEYS = 40;

function plain(body: CommandBody): Command {
  return { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
}

/** Creates a state with keys below "/a". Half are attached to a lease, and some have been overwritten. */
function filled(): { readonly t: TestMachine; readonly lease: number } {
  const t = new TestMachine();
  const lease = t.lease();
  for (let at = 0; at < KEYS; at += 1) t.run(put(`/a/${at}`, `v${at}`, { lease: at % 2 === 0 ? lease : 0 }));
  for (let at = 0; at < KEYS; at += 3) t.run(put(`/a/${at}`, "again"));
  t.run({ kind: "quota", key: "/a", keysMax: 1_000, bytesMax: 0 });
  return { t, lease };
}

const whole: Record<string, (lease: number, revision: number) => CommandBody[]> = {
  "a delete of a subtree": () => [del("/a", { subtree: true, returnPrevious: true })],
  "the end of a lease": (lease) => [{ kind: "revoke", lease }],
  "a compaction": (_, revision) => [{ kind: "compact", revision }],
  "a raise of the revision": (_, revision) => [{ kind: "raise", revision: revision + 100 }],
  "a quota of a full subtree": () => [
    { kind: "quota", key: "", keysMax: 500, bytesMax: 0 },
    ...Array.from({ length: 60 }, (_, at) => put(`/b/${at}`)),
  ],
  "a transaction that reads, compares and deletes": () => [
    txn(
      [subtreeOf(compare("/a", "version", "greater", 0))],
      [],
      [range("/a/", { end: "/a0" }), put("/b"), del("/a", { subtree: true })],
    ),
  ],
  "many commands": () => Array.from({ length: 90 }, (_, at) => put(`/b/${at}`)),
};

describe("an entry that is applied in steps", () => {
  it.each(Object.entries(whole))(
    "applying an entry in steps has the same effects as applying it at once: %s",
    (_, bodiesOf) => {
      const once = filled();
      const stepped = filled();
      const { machine } = stepped.t;
      const commands = bodiesOf(once.lease, machine.revision).map(plain);
      const index = machine.appliedIndex + 1;
      const expected = once.t.machine.apply(index, 1, commands);
      machine.beginStep(3);
      const entry = machine.begin(index, 1, commands);
      let steps = 1;
      let applied = entry.step();
      for (; applied === undefined; steps += 1) {
        expect(machine.isApplied).toBe(false);
        applied = entry.step();
      }
      expect(steps).toBeGreaterThan(3);
      expect(machine.isApplied).toBe(true);
      expect(applied).toEqual(expected);
      expect(machine.hash).toBe(once.t.machine.hash);
      expect(machine.takeDelta()).toEqual(once.t.machine.takeDelta());
    },
  );

  it("no read between two steps observes a partly applied entry", () => {
    const reads: ((t: TestMachine, lease: number) => unknown)[] = [
      ({ machine }) => [machine.revision, machine.compactedRevision, machine.lastSeq, machine.hash],
      ({ machine }) => [machine.keyCount, machine.leaseCount, machine.spaceBytes, machine.historyBytes],
      ({ machine }) => [machine.quotas(), machine.quota("/a"), machine.curableNoSpaceRevision],
      ({ machine }) => machine.read(range("/", { end: "0" })),
      ({ machine }) => machine.measure("/a", machine.revision, undefined, 1_000),
      ({ machine }, lease) => [...(machine.leaseInfo(lease)?.keys() ?? [])],
      ({ machine }) => machine.leasesAfter(0, Number.POSITIVE_INFINITY).map(({ keyCount }) => keyCount),
      ({ machine }) => machine.leasesAfter(0, 9).map(({ keyCount }) => keyCount),
      ({ machine }) => machine.changeLog.since(1).length,
      ({ machine }) => machine.takeDelta(),
    ];
    const random = seeded(7);
    for (const read of reads) {
      for (let trial = 0; trial < 6; trial += 1) {
        const once = filled();
        const stepped = filled();
        const { machine } = stepped.t;
        const commands = [plain(del("/a", { subtree: true })), plain(put("/c"))];
        const index = machine.appliedIndex + 1;
        once.t.machine.apply(index, 1, commands);
        machine.beginStep(3);
        const entry = machine.begin(index, 1, commands);
        for (let steps = 1 + Math.floor(random() * 10); steps > 0; steps -= 1) entry.step();
        expect(read(stepped.t, stepped.lease)).toEqual(read(once.t, once.lease));
        expect(entry.step()).toBeDefined();
      }
    }
  });

  it("a revoked lease is gone from the entry's first step, and other leases stay visible", () => {
    const { t, lease } = filled();
    const other = t.lease();
    t.machine.beginStep(3);
    const entry = t.machine.begin(t.machine.appliedIndex + 1, 1, [plain({ kind: "revoke", lease })]);
    expect(entry.step()).toBeUndefined();
    expect(t.machine.leaseWithoutKeys(lease)).toBeUndefined();
    expect(t.machine.leaseWithoutKeys(other)).toMatchObject({ id: other });
    expect(t.machine.isApplied).toBe(false);
  });

  it("no entry can begin while another is partly applied", () => {
    const { t } = filled();
    t.machine.beginStep(3);
    const index = t.machine.appliedIndex + 1;
    t.machine.begin(index, 1, [plain(del("/a", { subtree: true }))]).step();
    expect(() => t.machine.apply(index + 1, 1, [])).toThrow("follows entry");
    expect(() => t.machine.apply(index, 1, [])).toThrow("follows entry");
  });
});
