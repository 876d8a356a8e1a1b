import { describe, expect, it } from "vitest";
import { savedAuthRecord } from "#common/backup/auth-records";
import { authKey, authOnKey, authRange, authValue, savedLine } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";

const hash = "ab".repeat(32);

/** Creates a state with an administrator whose name sorts last, and one other user. */
function populated(): TestMachine {
  const t = new TestMachine();
  const rule = { deny: true, rights: ["read"], key: "/caf\xc3\xa9", recursive: true } as const;
  t.run(put(authKey("role", "all"), authValue<"role">({ administrator: true, rules: [] })));
  t.run(put(authKey("role", "some"), authValue<"role">({ administrator: false, rules: [rule] })));
  t.run(put(authKey("user", "anna"), authValue<"user">({ id: "0a", roles: ["some"] })));
  t.run(put(authKey("user", "root"), authValue<"user">({ id: "0b", roles: ["all"] })));
  for (const [user, userId, name] of [
    ["anna", "0a", hash] as const,
    ["root", "0b", "cd".repeat(32)] as const,
  ]) {
    const token = { id: "01", user, userId, note: "", createdMs: 1, expiresMs: 0 };
    t.run(put(authKey("token", name), authValue<"token">(token)));
  }
  const scrypt = { cost: 32_768, blockSize: 8, parallelization: 3 };
  const password = { userId: "0a", salt: "00", hash, ...scrypt, tokenKey: "secret" };
  t.run(put(authKey("password", "anna"), authValue<"password">(password)));
  t.run(put(authOnKey, "1"));
  return t;
}

it("users are saved after their roles, and secrets only as hashes", () => {
  const { entries } = populated().range(authRange.key, { end: authRange.end });
  const lines = entries.flatMap(({ entry }) => (entry === undefined ? [] : (savedLine(entry) ?? [])));
  const order = lines.map(savedAuthRecord).map((each) => `${each?.kind} ${each?.name.slice(0, 4)}`);
  const secrets = ["password anna", "role all", "role some", "token abab", "token cdcd"];
  expect(order).toEqual([...secrets, "user anna", "user root"]);
  expect(lines.join()).not.toContain("secret");
});

describe("an invalid saved record", () => {
  const user = { auth: "user", name: "anna", record: { id: "0a", roles: ["some"] } };

  it.each([
    ["not JSON", "{"],
    ["with an invalid kind", { ...user, auth: "on" }],
    ["with an invalid name", { ...user, name: "line\nbreak" }],
    ["without a field", { ...user, record: { id: "0a" } }],
    ["with a field of another type", { ...user, record: { id: "0a", roles: "some" } }],
    [
      "with a field that a newer version may understand",
      { ...user, record: { ...user.record, locked: true } },
    ],
    ["a token that is not under its hash", { ...user, auth: "token" }],
  ])("rejects an invalid saved auth record: %s", (_, given) => {
    expect(savedAuthRecord(JSON.stringify(user))).toMatchObject({ kind: "user", name: "anna" });
    expect(savedAuthRecord(typeof given === "string" ? given : JSON.stringify(given))).toBeUndefined();
  });
});

it("rejects a saved record that lacks a field", () => {
  expect(savedAuthRecord('{"auth":"role","name":"r","record":{"rules":[]}}')).toBeUndefined();
});

it("a saved rule may cover any client key, but no internal key", () => {
  const isAccepted = (key: string): boolean => {
    const record = { administrator: false, rules: [{ deny: false, rights: ["read"], key, recursive: true }] };
    return savedAuthRecord(JSON.stringify({ auth: "role", name: "r", record })) !== undefined;
  };
  expect(["", "/app", "app", "\x01\x01\xff", "\0auth"].map(isAccepted)).toEqual([
    true,
    true,
    true,
    true,
    false,
  ]);
});
