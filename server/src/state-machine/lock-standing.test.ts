import { describe, expect, it } from "vitest";
import type { LockMode } from "./command.ts";
import { parentOf, sequentialKey } from "./keys/key.ts";
import { LOCKS_LEVEL, QUEUE_STRAYS_MAX } from "./limits.ts";
import { del, put, TestMachine, txn } from "./machine.test-support.ts";

const queues = { mutex: "/l", read: "/l/read", write: "/l/write", semaphore: "/l/turn" } as const;

function lock() {
  const t = new TestMachine();
  t.reachLevel(LOCKS_LEVEL);
  const lease = t.session();
  const request = (kind: LockMode["kind"], permits = 0, onlyIfFree = false) =>
    t.run(put(queues[kind], "", { sequential: true, lease, lock: { kind, permits, onlyIfFree } }));
  const enter = (kind: LockMode["kind"], permits = 0) => {
    const { key, revision: token } = request(kind, permits);
    const standing = () => t.machine.standingOf(queues[kind], { kind, permits }, token);
    return { key, token, standing, leave: () => t.run(del(key, { subtree: true })) };
  };
  const enterAsEtcd = () => {
    const own = t.lease();
    const key = `/l/${own.toString(16)}`;
    t.run(put(key, "", { lease: own }));
    return { key, leave: () => t.run(del(key)) };
  };
  return { t, lease, request, enter, enterAsEtcd };
}

const standings = (...entries) => entries.map(({ standing }) => standing()).join(" ");

describe.each([
  ["mutex", "mutex", "waits"],
  ["read", "read", "holds"],
  ["read", "write", "waits"],
  ["write", "read", "waits"],
  ["write", "write", "waits"],
] as const)("behind a %s entry, a %s entry", (ahead, kind, standing) => {
  it(`${standing}, and holds once that is gone`, () => {
    const { enter } = lock();
    const [first, second] = [enter(ahead), enter(kind)];
    expect(standings(first, second)).toBe(`holds ${standing}`);
    first.leave();
    expect(standings(first, second)).toBe("gone holds");
  });

  it("is written only if it holds, with `onlyIfFree`", () => {
    const { t, enter, request } = lock();
    const revision = enter(ahead).token + (standing === "holds" ? 1 : 0);
    const key = standing === "holds" ? sequentialKey(queues[kind], revision) : "";
    expect(request(kind, 0, true)).toMatchObject({ kind: "put", key, revision });
    expect(t.machine.revision).toBe(revision);
  });
});

it("a reader waits for a writer that waits, and for no later one", () => {
  const { enter } = lock();
  const all = [enter("read"), enter("write"), enter("read"), enter("read"), enter("write")];
  expect(standings(...all)).toBe("holds waits waits waits waits");
  all[1].leave();
  expect(standings(...all)).toBe("holds gone holds holds waits");
});

describe.each(["mutex", "read", "write"] as const)("a %s entry", (kind) => {
  it("waits for an earlier etcd client, also without its lease, but not for a later one", () => {
    const { t, enter, enterAsEtcd, request } = lock();
    const earlier = enterAsEtcd();
    expect(request(kind, 0, true).key).toBe("");
    const entry = enter(kind);
    enterAsEtcd();
    expect(entry.standing()).toBe("waits");
    t.run(put(earlier.key, "detached"));
    expect(entry.standing()).toBe("waits");
    earlier.leave();
    expect(entry.standing()).toBe("holds");
  });

  const conflicting = kind === "read" ? queues.write : queues[kind];

  it("is rejected behind an ordinary sequential key", () => {
    const { t, request } = lock();
    const { revision } = t.run(put(conflicting, "", { sequential: true }));
    const error = { code: "INVALID_ARGUMENT", message: expect.stringContaining("ordinary sequential key") };
    expect([request(kind), request(kind, 0, true)]).toMatchObject([error, error]);
    expect(t.machine.revision).toBe(revision);
  });

  it("is obstructed once an ordinary sequential key reaches the front, unlike the holder", () => {
    const { t, enter } = lock();
    const holder = enter(kind === "mutex" ? kind : "write");
    t.run(put(conflicting, "", { sequential: true }));
    const waiter = enter(kind);
    expect(standings(holder, waiter)).toBe("holds waits");
    holder.leave();
    expect(waiter.standing()).toBe("obstructed");
  });

  it("is gone after it was deleted and written again", () => {
    const { t, lease, enter } = lock();
    const entry = enter(kind);
    entry.leave();
    t.run(put(entry.key, "", { lease }));
    expect(standings(entry, enter(kind))).toBe("gone holds");
  });
});

describe("a semaphore", () => {
  it("puts an entry among the holders while a permit is free, and otherwise queues it or writes nothing", () => {
    const { t, enter, request } = lock();
    const keys = [request("semaphore", 2, true), enter("semaphore", 2), enter("semaphore", 2)];
    expect(keys.map(({ key }) => parentOf(key))).toEqual(["/l/held", "/l/held", "/l/turn"]);
    const { revision } = t.machine;
    // The third permit is reserved for the waiter.
    expect(request("semaphore", 3, true)).toMatchObject({ kind: "put", key: "", revision });
    expect(parentOf(request("semaphore", 4, true).key)).toBe("/l/held");
  });

  it("admits each waiter by its own number of permits, counting the waiters ahead of it", () => {
    const { enter } = lock();
    const holders = [enter("semaphore", 2), enter("semaphore", 2)];
    const waiters = [enter("semaphore", 1), enter("semaphore", 3), enter("semaphore", 3)];
    expect(standings(...waiters)).toBe("waits waits waits");
    holders[0].leave();
    expect(standings(...waiters)).toBe("waits holds waits");
    holders[1].leave();
    expect(standings(...waiters)).toBe("holds holds holds");
  });

  it("counts a holder that is younger than the waiter", () => {
    const { enter } = lock();
    const [first, waiter] = [enter("semaphore", 1), enter("semaphore", 1)];
    enter("semaphore", 3);
    first.leave();
    expect(waiter.standing()).toBe("waits");
  });

  it("counts neither release requests, data, ordinary sequential keys nor nested semaphores", () => {
    const { t, lease, enter, request } = lock();
    const holder = enter("semaphore", 2);
    t.run(put(`${holder.key}/release`, "", { lease }));
    t.run(put(`${holder.key}/held`, "", { lease, sequential: true }));
    for (const queue of ["/l/held", "/l/turn"]) {
      t.run(put(queue, "", { sequential: true }));
      t.run(put(sequentialKey(queue, 1), "by hand", { lease }));
    }
    expect(request("semaphore", 1, true).key).toBe("");
    expect(parentOf(request("semaphore", 2, true).key)).toBe("/l/held");
  });

  it("counts the same after a restart, with entries that were rewritten, moved or deleted", () => {
    const { t, lease, enter } = lock();
    const [rewritten, deleted, moved] = [1, 2, 3].map(() => enter("semaphore", 2));
    const waiters = [enter("semaphore", 2), enter("semaphore", 3), enter("semaphore", 3)];
    t.run(put(rewritten.key, "without a lease"));
    deleted.leave();
    t.run(txn([], [put("/l/held", "", { sequential: true, lease }), del(moved.key)]));
    waiters[0].leave();
    expect(standings(...waiters)).toBe("gone holds waits");
    t.flush();
    t.restart();
    expect(standings(...waiters)).toBe("gone holds waits");
    rewritten.leave();
    expect(standings(...waiters)).toBe("gone holds holds");
  });
});

it("grants no lock beside a holder that too many other keys hide", () => {
  const { t, enter, request } = lock();
  enter("write");
  for (let at = 0; at <= QUEUE_STRAYS_MAX; at += 1) t.run(put(`${sequentialKey(queues.write, 0)}-${at}`));
  expect(request("read")).toMatchObject({ code: "INVALID_ARGUMENT" });
  expect(request("write", 0, true)).toMatchObject({ code: "INVALID_ARGUMENT" });
});

it.each(["mutex", "write", "semaphore"] as const)(
  "says whether a %s entry holds its lock, but not for a put from which an older node has dropped `lock`",
  (kind) => {
    const { t, lease, request } = lock();
    const permits = kind === "semaphore" ? 1 : 0;
    const results = [request(kind, permits), request(kind, permits), request(kind, permits, true)];
    results.push(t.run(put(queues[kind], "", { sequential: true, lease })));
    expect(results.map(({ holdsLock }) => holdsLock)).toEqual([true, false, false, undefined]);
  },
);
