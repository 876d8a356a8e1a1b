import { describe, expect, it } from "vitest";
import type { CommandBody } from "../command.ts";
import { del, put, TestMachine } from "../machine.test-support.ts";
import type { Change } from "./entry.ts";

function guarded(): TestMachine {
  return new TestMachine().enableAuth("anna", "bert", "carl");
}

/** Applies a command without attribution, as when a member does not support it. */
function withoutName(machine: TestMachine, body: CommandBody): void {
  machine.command({ sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, user: "anna", body });
}

function whoChanged(machine: TestMachine, key: string): (string | undefined)[] {
  const changes = machine.machine.history({ key, from: 0, to: 0 });
  if ("kind" in changes) throw new Error(changes.message);
  return [...changes].map(({ entry, deletedBy }: Change) => (entry === undefined ? deletedBy : entry.user));
}

describe("a version of a key", () => {
  it("puts and deletes record their user, also across a restart", () => {
    const t = guarded();
    t.by("anna", put("/a"));
    t.by("bert", put("/a"));
    t.by("carl", del("/a"));
    withoutName(t, put("/a"));
    withoutName(t, del("/a"));
    t.by("anna", put("/a"));
    t.by("bert", put("/b"));
    t.by("bert", del("/b"));
    const expected = ["anna", "bert", "carl", undefined, undefined, "anna"];
    expect(whoChanged(t, "/a")).toEqual(expected);
    expect(whoChanged(t, "/b")).toEqual(["bert", "bert"]);
    const { hash } = t.machine;
    t.flush();
    t.restart();
    expect(t.machine.hash).toBe(hash);
    expect(whoChanged(t, "/a")).toEqual(expected);
    expect(whoChanged(t, "/b")).toEqual(["bert", "bert"]);
  });

  it("a version's user is part of the state hash", () => {
    const hashes = ["anna", "bert"].map((user) => {
      const t = guarded();
      t.by(user, put("/a"));
      return t.machine.hash;
    });
    expect(new Set(hashes).size).toBe(2);
  });

  it("an anonymous version has no user property", () => {
    const t = new TestMachine();
    t.run(put("/a"));
    // Authentication is off, so no user is recorded.
    t.by("anna", put("/b"));
    t.enableAuth("anna");
    withoutName(t, put("/c"));
    const fields = [
      "key",
      "value",
      "createRevision",
      "modRevision",
      "version",
      "lease",
      "timeMs",
      "ttlMs",
      "deadlineMs",
    ];
    for (const key of ["/a", "/b", "/c"]) {
      expect(Object.keys(t.range(key).entries[0]?.entry ?? {})).toEqual(fields);
    }
  });

  it("a keys-only read does not reveal a version's user", () => {
    const t = guarded();
    t.by("anna", put("/a"));
    expect(t.range("/a").entries[0]?.entry?.user).toBe("anna");
    expect(t.range("/a", { keysOnly: true }).entries[0]?.entry?.user).toBeUndefined();
    const children = { end: "0", childrenOf: "/", keysOnly: true };
    expect(t.range("/", children).entries[0]?.entry).toMatchObject({ key: "/a", version: 1 });
    expect(t.range("/", children).entries[0]?.entry?.user).toBeUndefined();
  });

  it("a lease's key deletions are attributed to the revoking user, and to no user on expiry", () => {
    const t = guarded();
    const [ended, expired] = [t.lease(), t.lease()];
    t.by("anna", put("/ended", "", { lease: ended }));
    t.by("anna", put("/expired", "", { lease: expired }));
    t.by("bert", { kind: "revoke", lease: ended });
    t.run({ kind: "expire", term: 1, leases: [expired], asOfIndex: t.machine.appliedIndex });
    expect(whoChanged(t, "/ended")).toEqual(["anna", "bert"]);
    expect(whoChanged(t, "/expired")).toEqual(["anna", undefined]);
  });

  it("a session's retained result includes the user of each version", () => {
    const t = guarded();
    t.by("anna", put("/a"));
    const body = put("/a", "2", { returnPrevious: true });
    const command = { sessionId: t.session(), sequence: 1, lowestPending: 1, fence: undefined, body };
    const result = t.command({ ...command, user: "bert", attributed: true });
    expect(result).toMatchObject({ previous: { user: "anna" } });
    expect(t.command({ ...command, user: "bert", attributed: true })).toBe(result);
  });
});
