import { scrypt } from "node:crypto";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Done } from "../../node/requests/proposals.ts";
import { authKey, authOnKey, authValue, type Command } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { type AuthNode, AuthStore } from "./auth-store.ts";
import { Logins } from "./logins.ts";

vi.mock("node:crypto", async (original) => {
  const real = await original<typeof import("node:crypto")>();
  /** scrypt with the same interface, but a lower cost. */
  const quick = (...[password, salt, length, options, done]: Parameters<typeof scrypt>): void =>
    real.scrypt(password, salt, length, { ...options, cost: 16 }, done);
  return { ...real, scrypt: vi.fn(quick) };
});

const root = { user: "root", tokenHash: undefined };
let state: TestMachine;
let logins: Logins;

beforeEach(async () => {
  state = new TestMachine();
  const node: Pick<AuthNode, "machine" | "read" | "entryApplied"> & { submit: unknown; memberList: unknown } =
    {
      machine: state.machine,
      read: (fresh) => fresh(),
      entryApplied: () => Promise.resolve(),
      submit: (command: Command, done: Done) => done(state.command(command)),
    };
  logins = new Logins(node as AuthNode, new AuthStore(node as AuthNode));
  state.run(put(authKey("role", "all"), authValue<"role">({ administrator: true, rules: [] })));
  for (const [name, ...roles] of [["anna"], ["bert"], ["root", "all"]] as const) {
    state.run(put(authKey("user", name), authValue<"user">({ id: name, roles })));
  }
  await setPassword("anna", "correct horse");
  state.run(put(authOnKey, "1"));
  vi.mocked(scrypt).mockClear();
});

async function setPassword(user: string, password: string): Promise<void> {
  await logins.setPassword(root, { user, password, currentPassword: "" }, () => false);
}

/** Returns "in" on success, and otherwise the error. */
async function login(user: string, password: string, peer = "10.0.0.1:5000", known = ""): Promise<string> {
  const request = { user, password, ttlMs: 0 };
  return await logins.login(request, { peer, user: known, isCancelled: () => false }).then(
    ({ token }) => (token === "" ? "nobody is asked" : "in"),
    (error: Error) => error.message,
  );
}

const wrong = "wrong user or password";

/** Returns "changed" on success, and otherwise the error. */
async function change(
  caller: string,
  user: string,
  currentPassword: string,
  password = "another horse",
): Promise<string> {
  const request = { user, password, currentPassword };
  return await logins
    .setPassword({ user: caller, tokenHash: undefined }, request, () => false)
    .then(
      () => "changed",
      (error: Error) => error.message,
    );
}

describe("a non-administrator", () => {
  it("a non-administrator can change only their own password, and must give the current one", async () => {
    const refused = /is not an administrator/;
    expect(await change("anna", "anna", "wrong horse")).toBe(wrong);
    expect(await change("anna", "anna", "")).toMatch(refused);
    expect(await change("anna", "anna", "correct horse", "")).toMatch(refused);
    expect(await change("bert", "anna", "correct horse")).toMatch(refused);
    // This user has never had a password.
    expect(await change("bert", "bert", "correct horse")).toBe(wrong);
    expect(await login("anna", "correct horse")).toBe("in");
    expect(await change("anna", "anna", "correct horse")).toBe("changed");
    expect(await login("anna", "correct horse")).toBe(wrong);
    expect(await login("anna", "another horse")).toBe("in");
  });

  it("password changes are subject to the limit on wrong passwords", async () => {
    for (let i = 0; i < operationBounds.loginFailuresMax; i += 1)
      expect(await change("anna", "anna", `guess ${i}`)).toBe(wrong);
    expect(await change("anna", "anna", "correct horse")).toMatch(/too many/);
  });

  it("a password change fails if the password was changed concurrently", async () => {
    const both = [
      change("anna", "anna", "correct horse", "first horse"),
      change("anna", "anna", "correct horse", "other horse"),
    ];
    expect((await Promise.all(both)).map((answer) => answer === "changed").sort()).toEqual([false, true]);
  });
});

describe("a login", () => {
  it("a login does the same work whether or not the user exists or has a password", async () => {
    expect(await login("anna", "correct horse")).toBe("in");
    expect(await login("anna", "wrong horse")).toBe(wrong);
    expect(await login("bert", "wrong horse")).toBe(wrong);
    expect(await login("carl", "wrong horse")).toBe(wrong);
    expect(await login("anna", "x".repeat(operationBounds.passwordBytesMax + 1))).toBe(wrong);
    const [first, ...others] = vi.mocked(scrypt).mock.calls.map(([, , length, options]) => [length, options]);
    expect(others).toEqual([first, first, first, first]);
  });

  it("logins are rejected after too many wrong passwords, even concurrent ones", async () => {
    const tries = Array.from({ length: 30 }, (_, i) => login("anna", `guess ${i}`));
    const checked = (await Promise.all(tries)).filter((answer) => answer === wrong);
    expect(checked).toHaveLength(operationBounds.loginFailuresMax);
    expect(await login("anna", "correct horse")).toMatch(/too many/);
    expect(await login("anna", "correct horse", "10.0.0.2:5000")).toBe("in");
    // A client with a valid token is not locked out by another's guesses.
    expect(await login("anna", "correct horse", undefined, "bert")).toMatch(/too many/);
    expect(await login("anna", "correct horse", undefined, "anna")).toBe("in");
    for (let i = 0; i < operationBounds.loginFailuresMax; i += 1)
      await login("anna", `guess ${i}`, undefined, "anna");
    expect(await login("anna", "correct horse", undefined, "anna")).toMatch(/too many/);
  });

  it("logins of a user that does not exist are limited in the same way", async () => {
    for (let i = 0; i < operationBounds.loginFailuresMax; i += 1)
      expect(await login("nobody", `guess ${i}`)).toBe(wrong);
    expect(await login("nobody", "correct horse")).toMatch(/too many wrong passwords: try again in \d+ s/);
    expect(await login("anna", "correct horse")).toBe("in");
  });

  it("a login from a user's known address is not blocked by guesses from elsewhere or for other users", async () => {
    const [home, elsewhere] = ["10.0.0.1:5000", "10.0.9.9:5000"];
    expect(await login("anna", "correct horse", home)).toBe("in");
    for (let i = 0; i < operationBounds.loginFailuresManyMax; i += 1) {
      await login("anna", `guess ${i}`, `10.0.1.${i}:5000`);
      await login(`nobody${i}`, "wrong horse", home);
    }
    expect(await login("anna", "correct horse", elsewhere)).toMatch(/too many/);
    expect(await login("bert", "correct horse", home)).toMatch(/too many/);
    expect(await login("anna", "correct horse", home)).toBe("in");
    for (let i = 0; i < operationBounds.loginFailuresMax; i += 1) {
      expect(await login("anna", `guess ${i}`, home)).toBe(wrong);
    }
    expect(await login("anna", "correct horse", home)).toMatch(/too many/);
  });

  it("repeated logins with an old password do not lock out the new password", async () => {
    await setPassword("anna", "another horse");
    for (let i = 0; i < 3 * operationBounds.loginFailuresMax; i += 1) {
      expect(await login("anna", "correct horse")).toBe(wrong);
    }
    expect(await login("anna", "another horse")).toBe("in");
    // A previously rejected password may become valid.
    await setPassword("anna", "correct horse");
    expect(await login("anna", "correct horse")).toBe("in");
  });

  it("the login failure limit treats an IPv6 network as one address", async () => {
    for (let i = 0; i < operationBounds.loginFailuresMax; i += 1) {
      expect(await login("anna", `guess ${i}`, `2001:db8::${i + 1}:5000`)).toBe(wrong);
    }
    expect(await login("anna", "correct horse", "2001:db8::ffff:5000")).toMatch(/too many/);
    expect(await login("anna", "correct horse", "2001:db8:0:1::1:5000")).toBe("in");
  });

  it("a cancelled login skips the password check", async () => {
    const request = { user: "anna", password: "correct horse", ttlMs: 0 };
    await expect(
      logins.login(request, { peer: "10.0.0.1:1", user: "", isCancelled: () => true }),
    ).rejects.toThrow("cancelled the login");
    expect(scrypt).not.toHaveBeenCalled();
  });

  it("many concurrent logins with the correct password all succeed", async () => {
    const many = Array.from({ length: 1_000 }, () => login("anna", "correct horse"));
    let turns = 0;
    let timer = setImmediate(function count() {
      turns += 1;
      timer = setImmediate(count);
    });
    expect(new Set(await Promise.all(many))).toEqual(new Set(["in"]));
    clearImmediate(timer);
    expect(scrypt).toHaveBeenCalledTimes(operationBounds.passwordChecksMax);
    // Other work, such as keepalives, runs between the checks.
    expect(turns).toBeGreaterThan(400);
  });

  it("a cached password is rejected after too many failures, and after a password change", async () => {
    expect(await login("anna", "correct horse")).toBe("in");
    expect(await login("bert", "correct horse")).toBe(wrong);
    const guesses = Array.from({ length: 20 }, (_, i) => login("anna", `guess ${i}`));
    expect(await login("anna", "correct horse")).toMatch(/too many wrong/);
    await Promise.all(guesses);
    await setPassword("anna", "another horse");
    expect(await login("anna", "correct horse", "10.0.0.2:1")).toBe(wrong);
  });

  it("an overlong password does not match the empty password", async () => {
    await logins.storePassword(root, "anna", "");
    expect(await login("anna", "x".repeat(operationBounds.passwordBytesMax + 1))).toBe(wrong);
    expect(await login("anna", "")).toBe("in");
  });

  it("password checks are queued, and rejected when the queue is full", async () => {
    const max = operationBounds.passwordChecksMax + operationBounds.passwordChecksWaitingMax;
    const many = Array.from({ length: max + 1 }, () => login("anna", "correct horse"));
    const answers = await Promise.all(many);
    expect(answers.filter((answer) => /too many logins are waiting/.test(answer))).toHaveLength(1);
  });
});

it("a password is kept as a hash with its parameters", async () => {
  expect(state.machine.auth.password("anna")).toMatchObject({
    cost: 32_768,
    blockSize: 8,
    parallelization: 3,
  });
  expect(JSON.stringify(state.machine.auth.password("anna"))).not.toContain("horse");
  await expect(setPassword("anna", "short")).rejects.toThrow("8 to 1024 bytes");
  await expect(setPassword("carl", "long enough")).rejects.toThrow("no user carl");
});

it("records an ended login with the user's password", async () => {
  const client = { peer: "10.0.0.1:1", user: "", isCancelled: () => false };
  const { token } = await logins.login({ user: "anna", password: "correct horse", ttlMs: 0 }, client);
  expect(await logins.end(token)).toBe(true);
  expect(state.machine.auth.password("anna")?.endedLogins).toHaveLength(1);
});
