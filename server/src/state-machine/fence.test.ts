import { describe, expect, it } from "vitest";
import type { Fence, OwnerRule } from "./command.ts";
import { sequentialKey } from "./keys/key.ts";
import { del, put, TestMachine, txn } from "./machine.test-support.ts";

const queued = (key: string, token: number): Fence => ({ key, token, owner: "firstQueued" });

/** Tries the first few revisions as fencing tokens, and returns those that the fence accepts. */
function accepted(t: TestMachine, key: string, owner: OwnerRule): number[] {
  const tokens = Array.from({ length: t.machine.revision }, (_, at) => at + 1);
  const nothing = del("/nothing");
  return tokens.filter((token) => t.run(nothing, { key, token, owner }).kind !== "error");
}

describe("fences", () => {
  function locked() {
    const t = new TestMachine();
    const [first, second] = [t.session(), t.session()];
    const enter = (lease: number) => {
      const result = t.run(put("/lock", "", { sequential: true, lease }));
      return result.kind === "put" ? result.revision : 0;
    };
    return { t, first, second, tokens: [enter(first), enter(second)] as const };
  }

  it("a fence accepts only the token of the first entry in the queue", () => {
    const { t, tokens } = locked();
    const [mine, theirs] = tokens;
    expect(t.run(put("/x", "1"), queued("/lock", mine))).toMatchObject({ kind: "put" });
    expect(t.run(put("/x", "2"), queued("/lock", theirs))).toMatchObject({ code: "FENCED" });
    expect(t.run(put("/x", "2"), queued("/lock", 0))).toMatchObject({ code: "FENCED" });
    expect(t.run(put("/x", "2"), queued("/other", mine))).toMatchObject({ code: "FENCED" });
    expect(t.text("/x")).toBe("1");
  });

  it("a fence of several locks requires each of them, and names the one that is lost", () => {
    const { t, first, tokens } = locked();
    const own = queued("/a", t.run(put("/a", "", { sequential: true, lease: first })).revision);
    const [held, waiting] = tokens.map((token) => queued("/lock", token));
    const write = (fence: Fence, ...others: Fence[]) => t.run(put("/x"), { ...fence, others });
    const lost = { code: "FENCED", message: `"/lock" is not held under token ${waiting.token}` };
    expect([write(own, held, waiting), write(waiting, own)]).toMatchObject([lost, lost]);
    expect(t.text("/x")).toBeUndefined();
    expect(write(own, held, { ...waiting, owner: "anyQueued" }).kind).toBe("put");
  });

  it("a shared fence accepts the token of any queued entry, and no other", () => {
    const { t, first, tokens } = locked();
    const shared = (token: number): Fence => ({ key: "/lock", token, owner: "anyQueued" });
    for (const token of tokens) expect(t.run(put("/x", "1"), shared(token))).toMatchObject({ kind: "put" });
    expect(t.run(put("/x", "2"), shared(tokens[1] + 1))).toMatchObject({ code: "FENCED" });
    t.run(put("/lock/by-hand"));
    t.run(put(sequentialKey("/lock", 9)));
    expect(accepted(t, "/lock", "anyQueued")).toEqual([...tokens]);
    t.run({ kind: "revoke", lease: first });
    expect(accepted(t, "/lock", "anyQueued")).toEqual([tokens[1]]);
  });

  it("ownership passes to a higher fencing token when the owner's session ends", () => {
    const { t, first, tokens } = locked();
    const [mine, theirs] = tokens;
    t.run({ kind: "expire", term: 1, leases: [first], asOfIndex: 1_000 });
    expect(t.run(put("/x", "1"), queued("/lock", mine))).toMatchObject({ code: "FENCED" });
    expect(t.run(put("/x", "2"), queued("/lock", theirs))).toMatchObject({ kind: "put" });
    expect(theirs).toBeGreaterThan(mine);
  });

  it("a fence does not mistake keys adjacent to the lock for its owner", () => {
    const t = new TestMachine();
    t.run(put("/lock"));
    t.run(put("/lock-x/1"));
    t.run(put("/lock0"));
    for (const token of [1, 2, 3]) {
      expect(t.run(put("/x"), queued("/lock", token))).toMatchObject({ code: "FENCED" });
    }
  });

  it("fences apply to every kind of mutation", () => {
    const { t } = locked();
    const fence = queued("/lock", 999);
    const hash = t.machine.hash;
    expect(t.run(del("/x"), fence)).toMatchObject({ code: "FENCED" });
    expect(t.run(txn([], [put("/x")]), fence)).toMatchObject({ code: "FENCED" });
    expect(t.run({ kind: "grant", ttlMs: 1, lease: 0, session: false }, fence)).toMatchObject({
      code: "FENCED",
    });
    expect(t.machine.hash).toBe(hash);
  });

  it("a retried fenced write returns its original result even after the lock is lost", () => {
    const { t, first, second, tokens } = locked();
    const fence = queued("/lock", tokens[0]);
    const result = t.on(second, 1, put("/x", "1"), 1, fence);
    t.run({ kind: "revoke", lease: first });
    expect(t.on(second, 1, put("/x", "1"), 1, fence)).toBe(result);
    expect(t.on(second, 2, put("/x", "2"), 1, fence)).toMatchObject({ code: "FENCED" });
    expect(t.on(second, 2, put("/x", "2"), 1, fence)).toMatchObject({ code: "FENCED" });
  });
});

describe("the owner", () => {
  it("nested locks have independent owners", () => {
    const t = new TestMachine();
    t.run(put("/a/-", "", { sequential: true }));
    t.run(put("/a/b", "", { sequential: true }));
    expect(accepted(t, "/a", "firstQueued")).toEqual([]);
    t.run(put("/a", "", { sequential: true }));
    t.run(put(sequentialKey("/a", 3), "", { sequential: true }));
    expect(accepted(t, "/a", "firstQueued")).toEqual([3]);
    expect(accepted(t, "/a/-", "firstQueued")).toEqual([1]);
    expect(accepted(t, "/a/b", "firstQueued")).toEqual([2]);
    expect(accepted(t, sequentialKey("/a", 3), "firstQueued")).toEqual([4]);
  });

  it("a manually written key or its descendant never owns a lock, wherever it sorts", () => {
    const t = new TestMachine();
    t.run(put(sequentialKey("/a", 0)));
    t.run(put(`${sequentialKey("/a", 0)}/x/y`));
    t.run(put(`${sequentialKey("/a", 1)}/x/y`));
    t.run(put("/a/00000000000000010"));
    t.run(put("/a/0000"));
    const { revision } = t.machine;
    t.run(put("/a", "", { sequential: true }));
    expect(accepted(t, "/a", "firstQueued")).toEqual([revision + 1]);
  });

  it("a queue entry that was deleted and put again does not own the lock", () => {
    const t = new TestMachine();
    for (let entries = 0; entries < 2; entries += 1) t.run(put("/a", "", { sequential: true }));
    t.run(del(sequentialKey("/a", 1)));
    t.run(put(sequentialKey("/a", 1)));
    expect(accepted(t, "/a", "firstQueued")).toEqual([2]);
  });

  it("an old-format fence treats the first key below the lock as its owner", () => {
    const t = new TestMachine();
    t.run(put("/a/-/b"));
    t.run(put("/a", "", { sequential: true }));
    expect(accepted(t, "/a", "firstBelow")).toEqual([1]);
    t.run(del("/a/-/b"));
    expect(accepted(t, "/a", "firstBelow")).toEqual([2]);
  });
});
