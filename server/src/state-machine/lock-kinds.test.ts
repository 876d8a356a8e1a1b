import { describe, expect, it, vi } from "vitest";
import type { Put } from "./command.ts";
import { Mvcc } from "./keys/mvcc.ts";
import { LOCKS_LEVEL } from "./limits.ts";
import { put, TestMachine, txn } from "./machine.test-support.ts";
import type { Result } from "./results/result.ts";

/** The queue of each kind of entry, and the `lock` with which a contender joins it. */
const natives = {
  mutex: { queue: "/l", lock: { kind: "mutex", permits: 0 } },
  read: { queue: "/l/read", lock: { kind: "read", permits: 0 } },
  write: { queue: "/l/write", lock: { kind: "write", permits: 0 } },
  waiter: { queue: "/l/turn", lock: { kind: "semaphore", permits: 1 } },
  holder: { queue: "/l/held", lock: { kind: "semaphore", permits: 2 } },
} as const;
type Kind = keyof typeof natives | "etcd";
const kinds = [...Object.keys(natives), "etcd"] as Kind[];

/** For each new entry, the verdict beside each kind that is present. An etcd client is never rejected. */
const verdicts = table(`
  new/present mutex   read    write   waiter  holder  etcd
  mutex       put     reject  reject  reject  reject  put
  read        reject  put     put     reject  reject  put
  write       reject  put     put     reject  reject  put
  waiter      reject  reject  reject  put     put     reject
  holder      reject  reject  reject  put     put     reject
  etcd        put     put     put     put     put     put
`);

function table(text: string): Record<string, Record<string, string>> {
  const [[, ...columns], ...rows] = text
    .trim()
    .split("\n")
    .map((line) => line.trim().split(/ +/));
  return Object.fromEntries(
    rows.map(([name, ...cells]) => [name, Object.fromEntries(cells.map((cell, at) => [columns[at], cell]))]),
  );
}

function machineAt(level: number): TestMachine {
  const t = new TestMachine();
  t.reachLevel(level);
  return t;
}

/** The put of an entry without `lock`, as release 0.8.0 or an etcd client sends it. */
function plain(t: TestMachine, kind: Kind): Put {
  const lease = t.lease();
  return kind === "etcd"
    ? put(`/l/${lease.toString(16)}`, "", { lease })
    : put(natives[kind].queue, "", { sequential: true, lease });
}

function withLock(t: TestMachine, kind: Kind): Put {
  if (kind === "etcd") return plain(t, kind);
  const lock = { ...natives[kind].lock, onlyIfFree: false };
  return { ...plain(t, kind === "holder" ? "waiter" : kind), lock };
}

function verdictOf(result: Result): string {
  if (result.kind !== "error") return "put";
  const isMixed = result.code === "INVALID_ARGUMENT" && result.message.includes("one kind of lock at a time");
  return isMixed ? "reject" : result.message;
}

/** Returns the verdict of every pair of kinds, in the form of `verdicts`. */
function everyPair(verdict: (added: Kind, present: Kind) => string) {
  const rowOf = (added: Kind) => Object.fromEntries(kinds.map((each) => [each, verdict(added, each)]));
  return Object.fromEntries(kinds.map((added) => [added, rowOf(added)]));
}

const ways = {
  "as a plain put": plain,
  "with a TTL": (t, kind) =>
    kind === "etcd" ? plain(t, kind) : { ...plain(t, kind), lease: 0, ttlMs: 1_000 },
  "in a transaction": (t, kind) => txn([], [put("/other"), txn([], [plain(t, kind)])]),
};

function beside(level: number, add) {
  return everyPair((added, present) => {
    const t = machineAt(level);
    t.run(plain(t, present));
    const command = add(t, added);
    const before = t.machine.revision;
    const verdict = verdictOf(t.run(command));
    expect(t.machine.revision).toBe(verdict === "put" ? before + 1 : before);
    return verdict;
  });
}

/** One transaction cannot put the same queue twice, and an etcd client's entry is not yet there to be seen. */
function together(level: number) {
  return everyPair((added, present) => {
    if (added === present) return "put";
    const t = machineAt(level);
    return verdictOf(t.run(txn([], [plain(t, present), txn([], [plain(t, added)])])));
  });
}

describe("a key has one kind of lock at a time", () => {
  it.each(Object.entries({ ...ways, "with `lock`": withLock }))("for an entry %s", (_name, add) => {
    expect(beside(LOCKS_LEVEL, add)).toEqual(verdicts);
  });

  it("for two entries of one transaction", () => {
    expect(together(LOCKS_LEVEL)).toEqual(
      everyPair((added, present) => (present === "etcd" ? "put" : verdicts[added][present])),
    );
  });

  it("but not below its feature level", () => {
    const allPut = everyPair(() => "put");
    for (const add of Object.values(ways)) expect(beside(LOCKS_LEVEL - 1, add)).toEqual(allPut);
    expect(together(LOCKS_LEVEL - 1)).toEqual(allPut);
  });

  it("and ordinary sequential keys are neither rejected nor a kind", () => {
    const item = (kind: Kind) => put(natives[kind]?.queue ?? "/l/other", "", { sequential: true });
    const allPut = everyPair(() => "put");
    expect(beside(LOCKS_LEVEL, (_t, kind) => item(kind))).toEqual(allPut);
    const besideItems = everyPair((added, present) => {
      const t = machineAt(LOCKS_LEVEL);
      t.run(item(present));
      return verdictOf(t.run(plain(t, added)));
    });
    expect(besideItems).toEqual(allPut);
  });
});

it.each([
  ["read", "mutex"],
  ["read", "holder"],
  ["holder", "mutex"],
  ["holder", "write"],
])("an ordinary sequential key does not hide a %s behind it from a %s", (present, added) => {
  const t = machineAt(LOCKS_LEVEL);
  t.run(put(natives[present].queue, "", { sequential: true }));
  expect(verdictOf(t.run(withLock(t, present)))).toBe("put");
  expect(verdictOf(t.run(withLock(t, added)))).toBe("reject");
});

it("reads none of the ordinary sequential keys in a directory that is named like a queue", () => {
  const t = machineAt(LOCKS_LEVEL);
  for (let at = 0; at < 1_000; at += 1) t.run(put(natives.read.queue, "", { sequential: true }));
  const request = withLock(t, "mutex");
  const reads = vi.spyOn(Mvcc.prototype, "get");
  expect(verdictOf(t.run(request))).toBe("put");
  expect(reads.mock.calls.length).toBeLessThan(10);
});
