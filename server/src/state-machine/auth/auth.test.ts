import { describe, expect, it } from "vitest";
import type { CommandBody, DeleteRange, Fence, Range, TxnOperation } from "../command.ts";
import { compare, del, put, range, TestMachine, txn } from "../machine.test-support.ts";
import type { Result } from "../results/result.ts";
import { authKey, authOnKey, authValue, type RoleRecord, type Rule, rights } from "./auth-records.ts";

const anna = "anna";

function allow(key: string, given: Partial<Rule> = {}): Rule {
  return { deny: false, rights, key, recursive: true, ...given };
}

/** Creates a state with authentication on, in which the user "anna" has a role with the given rules. */
function guarded(rules: readonly Rule[], record: Partial<RoleRecord> = {}): TestMachine {
  const machine = new TestMachine();
  machine.run(put("/held/x", "x"));
  machine.run(put(authKey("role", "all"), authValue<"role">({ administrator: true, rules: [] })));
  machine.run(put(authKey("user", "root"), authValue<"user">({ id: "0", roles: ["all"] })));
  setRole(machine, rules, record);
  machine.run(put(authKey("user", anna), authValue<"user">({ id: "1", roles: ["some"] })));
  machine.run(put(authOnKey, "1"));
  return machine;
}

/** Applies a command as the administrator, who exists in every test. */
function change(machine: TestMachine, body: CommandBody): void {
  expect(as(machine, "root", body)).not.toBe("PERMISSION_DENIED");
}

function setRole(machine: TestMachine, rules: readonly Rule[], record: Partial<RoleRecord> = {}): void {
  change(
    machine,
    put(authKey("role", "some"), authValue<"role">({ administrator: false, rules, ...record })),
  );
}

function as(
  machine: TestMachine,
  user: string | undefined,
  body: CommandBody,
  fence?: Fence,
): Result["kind"] | string {
  const result = machine.command({ sessionId: 0, sequence: 0, lowestPending: 0, user, fence, body });
  return result.kind === "error" ? result.code : result.kind;
}

const all: DeleteRange = { kind: "delete", key: "/", end: "0", subtree: false, returnPrevious: false };
const listOf = (directory: string, keysOnly = true): Range =>
  range(`${directory}/`, { end: `${directory}0`, keysOnly });

describe("a command", () => {
  it("a command is checked against its user's permissions while authentication is enabled", () => {
    const machine = guarded([allow("/a")]);
    expect(as(machine, anna, put("/a"))).toBe("put");
    expect(as(machine, anna, put("/a/b/c"))).toBe("put");
    expect(as(machine, anna, put("/ab"))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, put("/"))).toBe("PERMISSION_DENIED");
    expect(as(machine, "", put("/a"))).toBe("PERMISSION_DENIED");
    expect(as(machine, "bert", put("/a"))).toBe("PERMISSION_DENIED");
    expect(as(machine, undefined, put("/a"))).toBe("PERMISSION_DENIED");
    // Internal commands have no user.
    expect(as(machine, undefined, { kind: "limits", spaceBytesMax: 0, sessionResultBytesMax: 0 })).toBe(
      "done",
    );
    expect(as(machine, undefined, { kind: "expire", term: 1, leases: [], asOfIndex: 1 })).toBe("done");
    // This command comes from a client call that arrived before authentication was enabled.
    expect(as(machine, undefined, { kind: "raise", revision: 1_000 })).toBe("PERMISSION_DENIED");
    change(machine, del(authOnKey));
    expect(as(machine, "", put("/ab"))).toBe("put");
  });

  it("a transaction needs permission for every operation, at any depth and in both branches", () => {
    const machine = guarded([allow("/a"), allow("/read", { rights: ["read"] })]);
    const nested = (operation: TxnOperation): CommandBody =>
      txn([], [put("/a/1"), txn([], [], [txn([], [operation], [])])], []);
    expect(as(machine, anna, nested(put("/a/2")))).toBe("txn");
    expect(as(machine, anna, nested(put("/read/x")))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, nested(del("/read/x")))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, nested(range("/read/x")))).toBe("txn");
    expect(as(machine, anna, nested(range("/held/x")))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, nested({ ...range("/held/x"), countOnly: true }))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, txn([compare("/held/x", "version", "greater", 0)], [], []))).toBe(
      "PERMISSION_DENIED",
    );
    expect(as(machine, anna, txn([compare("/read/x", "version", "equal", 0)], [], []))).toBe("txn");
    expect(machine.machine.read(range("/held/x"))).toMatchObject({ count: 1 });
  });

  it.each([
    ["mutex", "/l", ["/l"]],
    ["read", "/l/read", ["/l/read"]],
    ["write", "/l/write", ["/l/write"]],
    ["semaphore", "/l/turn", ["/l/turn", "/l/held"]],
  ])("a %s entry needs permission to list its lock, and to write its queues", (kind, queue, written) => {
    const rules = [
      allow("/l", { rights: ["list"] }),
      ...written.map((key) => allow(key, { rights: ["write"] })),
    ];
    const lock = { kind, permits: kind === "semaphore" ? 1 : 0, onlyIfFree: false };
    const contend = (given: Rule[]) => as(guarded(given), anna, put(queue, "", { sequential: true, lock }));
    expect(contend(rules)).toBe("put");
    for (const at of rules.keys()) expect(contend(rules.toSpliced(at, 1))).toBe("PERMISSION_DENIED");
    const partly = allow("/l/other", { deny: true, rights: ["list"] });
    expect(contend([...rules, partly])).toBe("PERMISSION_DENIED");
  });

  it("a fence needs permission to list each of its locks", () => {
    const machine = guarded([allow("/a"), allow("/l", { rights: ["list"] })]);
    const under = (...keys: string[]) => {
      const [first, ...others] = keys.map((key): Fence => ({ key, token: 1, owner: "firstContender" }));
      return as(machine, anna, put("/a"), { ...first, others });
    };
    expect(under("/l/1", "/l/2", "/l/3")).toBe("FENCED");
    expect(under("/l/1", "/l/2", "/held")).toBe("PERMISSION_DENIED");
    expect(under("/held", "/l/2")).toBe("PERMISSION_DENIED");
  });

  it("a subtree operation is rejected if any part of the subtree is denied", () => {
    const machine = guarded([allow(""), allow("/a/secret", { deny: true, rights: ["list", "delete"] })]);
    const subtree = (key: string): DeleteRange => ({ ...del(key), subtree: true });
    expect(as(machine, anna, subtree("/b"))).toBe("delete");
    expect(as(machine, anna, subtree("/a/b"))).toBe("delete");
    expect(as(machine, anna, subtree("/a"))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, subtree("/a/secret/x"))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, all)).toBe("PERMISSION_DENIED");
    const { auth } = machine.machine;
    expect(auth.check(anna, listOf("/a"))).toMatchObject({ code: "PERMISSION_DENIED" });
    // Denying list also denies read.
    expect(auth.check(anna, range("/a/secret"))).toMatchObject({ code: "PERMISSION_DENIED" });
    expect(auth.check(anna, listOf("/b", false))).toBeUndefined();
  });

  it("a range within a directory needs permission for the directory, and no denial inside the range", () => {
    const machine = guarded([
      allow("/app"),
      allow("/app/foo/secret", { deny: true }),
      allow("/one", { recursive: false }),
    ]);
    const deleting = (key: string, end: string): DeleteRange => ({ ...del(key), end });
    expect(as(machine, anna, deleting("/app/fa", "/app/fb"))).toBe("delete");
    expect(as(machine, anna, deleting("/app/foo/a", "/app/foo/b"))).toBe("delete");
    expect(
      as(machine, anna, txn([], [deleting("/app/x", "/app/y"), range("/app/z/1", { end: "/app/z/2" })], [])),
    ).toBe("txn");
    expect(as(machine, anna, deleting("/one", "/one\0"))).toBe("delete");
    const refused = [
      ...([
        ["/app/fo", "/app/fp"],
        ["/app/foo/secret/x", "/app/foo/secret/y"],
        ["/app/foo/secret-1", "/app/z"],
      ] as const),
      ...([
        ["/app/x", "/apq"],
        ["/ap", "/aq"],
        ["/app", "/app0"],
        ["/app/x", ""],
        ["/one", "/one\0x"],
      ] as const),
    ];
    for (const [key, end] of refused) {
      expect([key, end, as(machine, anna, deleting(key, end))]).toEqual([key, end, "PERMISSION_DENIED"]);
    }
  });

  it("the permission check of a very long key is fast", () => {
    const machine = guarded([allow("/app"), allow("/app/a", { deny: true })]);
    const long = "/".repeat(1_500_000);
    expect(as(machine, anna, put(`/app${long}`))).toBe("put");
    expect(as(machine, anna, { ...del(`/app${long}`), end: `/app${long}x` })).toBe("delete");
    expect(as(machine, anna, put(`/b${long}`))).toBe("PERMISSION_DENIED");
  });

  it("requesting the previous value or using a fence needs read permission", () => {
    const machine = guarded([allow("/a", { rights: ["write"] })]);
    expect(as(machine, anna, put("/a"))).toBe("put");
    expect(as(machine, anna, { ...put("/a"), returnPrevious: true })).toBe("PERMISSION_DENIED");
    const fence = { key: "/held", token: 1, owner: "firstQueued" } as const;
    expect(as(machine, anna, put("/a"), fence)).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, { ...put("/a"), sequential: true })).toBe("put");
  });

  it("only an administrator may submit internal commands or change users, roles and tokens", () => {
    const commands: CommandBody[] = [
      { kind: "compact", revision: 1 },
      { kind: "raise", revision: 1_000 },
      { kind: "limits", spaceBytesMax: 0, sessionResultBytesMax: 0 },
      put(authKey("user", "mallory")),
      { ...del(authKey("user", anna)), end: "\0b" },
      { ...del("\0"), end: "" },
    ];
    for (const command of commands) {
      expect(as(guarded([allow("")]), anna, command)).toBe("PERMISSION_DENIED");
      expect(as(guarded([], { administrator: true }), anna, command)).not.toBe("PERMISSION_DENIED");
    }
  });

  it("a command is checked against the permissions at the time it is applied", () => {
    const machine = guarded([allow("/a")]);
    expect(as(machine, anna, put("/a"))).toBe("put");
    setRole(machine, []);
    expect(as(machine, anna, put("/a"))).toBe("PERMISSION_DENIED");
    setRole(machine, [allow(`/users/${"$"}{user}`)]);
    expect(as(machine, anna, put("/users/anna/x"))).toBe("put");
    expect(as(machine, anna, put("/users/bert/x"))).toBe("PERMISSION_DENIED");
    change(machine, del(authKey("user", anna)));
    expect(as(machine, anna, put("/users/anna/x"))).toBe("PERMISSION_DENIED");
  });
});

it.each(["read", "list"] as const)("denying %s also denies watch", (right) => {
  const machine = guarded([allow(""), allow("/a/secret", { deny: true, rights: [right] })]);
  const mayWatch = (key: string): boolean =>
    machine.machine.auth.checkScope(anna, "watch", { key, recursive: true }) === undefined;
  expect(["/b", "/a/b", "/a", "/a/secret", "/a/secret/x", ""].filter(mayWatch)).toEqual(["/b", "/a/b"]);
});

it("a shared lease requires write permission on all its keys, also after a restart", () => {
  const machine = guarded([allow("/a"), allow("/c"), allow("/c/secret", { deny: true })]);
  const lease = 7;
  change(machine, { kind: "grant", ttlMs: 10_000, lease, session: false, isShared: true });
  machine.flush();
  machine.restart();
  const on = (key: string): CommandBody => ({ ...put(key), lease });
  for (const key of ["/a/1", "/a/2", "/c/1"]) expect(as(machine, anna, on(key))).toBe("put");
  for (const key of ["/b", "/c/secret/1", "/d"]) {
    change(machine, on(key));
    expect(as(machine, anna, on("/a/3"))).toBe("PERMISSION_DENIED");
    expect(as(machine, anna, { kind: "revoke", lease })).toBe("PERMISSION_DENIED");
    change(machine, del(key));
  }
  expect(as(machine, anna, { kind: "revoke", lease })).toBe("done");
});

it("only their owner can use leases and sessions, also after a restart", () => {
  const machine = guarded([allow("")]);
  change(machine, put(authKey("user", "bert"), authValue<"user">({ id: "2", roles: ["some"] })));
  const granted = machine.command({
    sessionId: 0,
    sequence: 0,
    lowestPending: 0,
    user: anna,
    fence: undefined,
    body: { kind: "grant", ttlMs: 10_000, lease: 0, session: true },
  });
  const lease = granted.kind === "grant" ? Number(granted.lease) : 0;
  machine.flush();
  machine.restart();
  const onSession = (user: string): Result =>
    machine.command({
      sessionId: lease,
      sequence: 1,
      lowestPending: 1,
      user,
      fence: undefined,
      body: put("/x"),
    });
  expect(onSession(anna)).toMatchObject({ kind: "put" });
  // Other users cannot get the retained result either.
  expect(onSession("bert")).toMatchObject({ code: "SESSION_EXPIRED" });
  expect(as(machine, "bert", { ...put("/y"), lease })).toBe("PERMISSION_DENIED");
  expect(as(machine, "bert", txn([], [{ ...put("/y"), lease }], []))).toBe("PERMISSION_DENIED");
  expect(as(machine, "bert", { kind: "revoke", lease })).toBe("PERMISSION_DENIED");
  expect(as(machine, anna, { kind: "revoke", lease })).toBe("done");
});

it("a session with a secret can be ended only on its own stream or by an administrator", () => {
  const machine = guarded([allow("")]);
  const granted = machine.command({
    sessionId: 0,
    sequence: 0,
    lowestPending: 0,
    user: anna,
    fence: undefined,
    body: { kind: "grant", ttlMs: 10_000, lease: 0, session: true, secretHash: "5e" },
  });
  const lease = granted.kind === "grant" ? Number(granted.lease) : 0;
  machine.flush();
  machine.restart();
  const end = { kind: "revoke", lease } as const;
  expect(as(machine, anna, end)).toBe("PERMISSION_DENIED");
  const onItself = {
    sessionId: lease,
    sequence: 1,
    lowestPending: 1,
    user: anna,
    fence: undefined,
    body: end,
  };
  expect(machine.command(onItself)).toMatchObject({ kind: "done" });
});

it("a token is invalid for a later user with the same name", () => {
  const machine = guarded([]);
  const token = { id: "t", user: anna, userId: "1", note: "", createdMs: 0, expiresMs: 0 };
  change(machine, put(authKey("token", "hash"), authValue<"token">(token)));
  expect(machine.machine.auth.token("hash")).toEqual(token);
  change(machine, del(authKey("user", anna)));
  change(machine, put(authKey("user", anna), authValue<"user">({ id: "2", roles: [] })));
  expect(machine.machine.auth.token("hash")).toBeUndefined();
});
