import { beforeEach, describe, expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { nextTurn } from "../../node/next-turn.ts";
import type { ReadCallback } from "../../node/requests/reads.ts";
import { hashOf } from "../../node/tokens/new-token.ts";
import { authKey, authOnKey, authValue, type CommandBody } from "../../state-machine/index.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { type Caller, Callers } from "./callers.ts";
import { bearerToken, type Credentials } from "./credentials.ts";
import { newLoginToken } from "./login-tokens.ts";

const secret = "quorate_1";
let state: TestMachine;
let reads: ReadCallback[];
let callers: Callers;

/** Applies a command as an administrator, which is required once authentication is on. */
function change(body: CommandBody): void {
  const result = state.command({
    sessionId: 0,
    sequence: 0,
    lowestPending: 0,
    user: "root",
    fence: undefined,
    body,
  });
  if (result.kind === "error") throw new Error(result.message);
}

function setToken(expiresMs = 0): void {
  const token = { id: "t", user: "anna", userId: "1", note: "", createdMs: 0, expiresMs };
  change(put(authKey("token", hashOf(secret)), authValue<"token">(token)));
}

beforeEach(() => {
  state = new TestMachine();
  reads = [];
  const node = { machine: state.machine, read: (fresh: ReadCallback) => void reads.push(fresh) };
  callers = new Callers(node);
  change(put(authKey("role", "all"), authValue<"role">({ administrator: true, rules: [] })));
  for (const [name, id, ...roles] of [
    ["root", "0", "all"],
    ["anna", "1"],
    ["bert", "2"],
  ] as const) {
    change(put(authKey("user", name), authValue<"user">({ id, roles })));
  }
  setToken();
});

const enableAuth = (): void => change(put(authOnKey, "1"));

/** Builds call credentials with an optional token. */
const credentialsWith = (
  token?: string,
  certificateName: () => string | undefined = () => undefined,
): Credentials => ({
  token,
  certificateName,
});

/** The caller or error for these credentials, after a linearizable read that changes nothing. */
function identified(authorization?: string, commonName?: string): string {
  const found: string[] = [];
  callers.identify({ token: bearerToken(authorization), certificateName: () => commonName }, (caller) =>
    found.push("code" in caller ? `${caller.code}: ${caller.message}` : caller.user),
  );
  for (const fresh of reads.splice(0)) fresh();
  expect(found).toHaveLength(1);
  return found[0] ?? "";
}

describe("a call", () => {
  it("until the first administrator exists, only the root token is admitted, and only to read", () => {
    const node = { machine: state.machine, read: (fresh: ReadCallback) => fresh() };
    const rootToken = { isPending: true, matches: (token) => token === "root's" };
    const pending = new Callers(node, { rootToken });
    const admitted = [];
    for (const token of [undefined, "root's", secret]) {
      for (const purpose of ["read", "change", "stream"] as const) {
        const done = (caller) =>
          caller.code === "UNAVAILABLE" ? undefined : admitted.push([token, purpose]);
        pending.identify(credentialsWith(token), done, purpose);
      }
    }
    expect(admitted).toEqual([["root's", "read"]]);
  });

  it("with authentication off, any call is accepted and known users are still identified", () => {
    expect(identified()).toBe("");
    expect(identified(`Bearer ${secret}0`)).toBe("");
    expect(identified(undefined, "shop")).toBe("");
    expect(identified(`Bearer ${secret}`)).toBe("anna");
    expect(identified(undefined, "bert")).toBe("bert");
    expect(state.machine.auth.hasUsers).toBe(true);
    for (const user of ["root", "anna", "bert"]) change(del(authKey("user", user)));
    expect(state.machine.auth.hasUsers).toBe(false);
    expect(identified(`Bearer ${secret}`)).toBe("");
  });

  it("identifies a caller by token, and otherwise by certificate", () => {
    enableAuth();
    expect(identified(`Bearer ${secret}`)).toBe("anna");
    expect(identified(undefined, "bert")).toBe("bert");
    // A certificate shared by many application servers does not identify the user.
    expect(identified(`Bearer ${secret}`, "shop")).toBe("anna");
    expect(identified(`Bearer ${secret}`, "bert")).toMatch(
      /^UNAUTHENTICATED: .*different users.* certificate for anna \(`quorate cert client anna`\)/,
    );
  });

  it("rejects a call without credentials, or with a malformed or no longer valid token", () => {
    enableAuth();
    expect(identified()).toMatch(/^UNAUTHENTICATED: .*requires authentication/);
    expect(identified(undefined, "shop")).toMatch(/^UNAUTHENTICATED/);
    for (const wrong of ["", "Bearer", `Basic ${secret}`, `Bearer ${secret}0`, `Bearer ${hashOf(secret)}`]) {
      expect(identified(wrong)).toMatch(/^UNAUTHENTICATED: invalid token/);
    }
    setToken(Date.now() - 1);
    expect(identified(`Bearer ${secret}`)).toMatch(/^UNAUTHENTICATED: invalid token/);
    setToken(Date.now() + 60_000);
    expect(identified(`Bearer ${secret}`)).toBe("anna");
    change(del(authOnKey));
    expect(identified()).toBe("");
  });

  it("a login token is valid only as long as its password", () => {
    enableAuth();
    const password = {
      userId: "1",
      salt: "",
      hash: "",
      cost: 1,
      blockSize: 1,
      parallelization: 1,
      tokenKey: "0123456789abcdef",
    };
    const set = (record: typeof password): void =>
      change(put(authKey("password", "anna"), authValue<"password">(record)));
    set(password);
    const token = newLoginToken("anna", Date.now() + 60_000, password);
    expect(identified(`Bearer ${token}`)).toBe("anna");
    const ended = newLoginToken("anna", Date.now() - 1, password);
    const forged = [
      token.replace("anna", "bert"),
      token.replace(/~\d/, "~9"),
      `${token}~`,
      `${token}0`,
      ended,
    ];
    for (const wrong of [
      ...forged,
      newLoginToken("anna", Date.now() + 60_000, { ...password, tokenKey: "" }),
    ]) {
      expect(identified(`Bearer ${wrong}`), wrong).toMatch(/^UNAUTHENTICATED: invalid token/);
    }
    set({ ...password, tokenKey: "fedcba9876543210" });
    expect(identified(`Bearer ${token}`)).toMatch(/^UNAUTHENTICATED: invalid token/);
    // The password of an earlier user with the same name.
    set({ ...password, userId: "0" });
    expect(identified(`Bearer ${token}`)).toMatch(/^UNAUTHENTICATED: invalid token/);
  });

  it("accepts a token that the node learns of only by catching up", () => {
    enableAuth();
    const found: unknown[] = [];
    callers.identify(credentialsWith("quorate_2"), (caller) => found.push(caller));
    expect(found).toEqual([]);
    const token = { id: "u", user: "bert", userId: "2", note: "", createdMs: 0, expiresMs: 0 };
    change(put(authKey("token", hashOf("quorate_2")), authValue<"token">(token)));
    reads[0]?.();
    expect(found).toMatchObject([{ user: "bert" }]);
  });
});

describe("credentials that a lagging node does not know yet", () => {
  const credentials = credentialsWith("quorate_2");
  const token = { id: "u", user: "bert", userId: "2", note: "", createdMs: 0, expiresMs: 0 };
  const hear = (): void => change(put(authKey("token", hashOf("quorate_2")), authValue<"token">(token)));

  function openStream(shown: Credentials): (Caller | { code: string })[] {
    const found: (Caller | { code: string })[] = [];
    callers.identify(shown, (caller) => found.push(caller), "stream");
    return found;
  }

  it("a stream with unknown credentials waits for the node to catch up", () => {
    const found = openStream(credentials);
    expect(found).toEqual([]);
    hear();
    enableAuth();
    reads[0]?.();
    expect(found).toMatchObject([{ user: "bert" }]);
  });

  it("a stream with unknown credentials is anonymous until its user exists", () => {
    const [caller] = ((found) => {
      reads[0]?.();
      return found;
    })(openStream(credentialsWith(undefined, () => "carl"))) as [Caller];
    expect(caller).toMatchObject({ user: "" });
    expect(callers.problemOf(caller)).toBeUndefined();
    change(put(authKey("user", "carl"), authValue<"user">({ id: "3", roles: [] })));
    expect(callers.problemOf(caller)).toMatchObject({ code: "UNAVAILABLE" });
    change(del(authKey("user", "carl")));
    enableAuth();
    expect(callers.problemOf(caller)).toMatchObject({ code: "UNAUTHENTICATED" });
  });

  it("a call rejected as anonymous gets a retryable error once its user is known", () => {
    expect(callers.problemOfAnonymous(credentials)).toBeUndefined();
    enableAuth();
    hear();
    expect(callers.problemOfAnonymous(credentials)).toMatchObject({ code: "UNAVAILABLE" });
    expect(callers.problemOfAnonymous(credentialsWith())).toBeUndefined();
  });

  it("a call without credentials triggers no linearizable read", () => {
    expect(openStream(credentialsWith())).toMatchObject([{ user: "" }]);
    expect(reads).toEqual([]);
  });
});

describe("a client that disconnects during authentication", () => {
  /** Credentials that report `commonName` at first, and then behave like a closed gRPC connection. */
  function departedCredentials(commonName: string, afterwards: () => undefined) {
    let isGone = false;
    const connection = () => (isGone ? afterwards() : commonName);
    const leave = (): void => {
      isGone = true;
    };
    return { connection, leave };
  }

  it("a disconnect during authentication causes no exception", async () => {
    enableAuth();
    const issuer = { known: () => undefined, check: async () => undefined, trackValidity: () => () => true };
    const node = { machine: state.machine, read: (fresh: ReadCallback) => void reads.push(fresh) };
    for (const [asked, token] of [
      [callers, "quorate_2"],
      [new Callers(node, { issuer }), "a.b.c"],
    ] as const) {
      const { connection, leave } = departedCredentials("shop", () => {
        throw new TypeError("Cannot read properties of null (reading 'raw')");
      });
      const found: unknown[] = [];
      asked.identify(credentialsWith(token, connection), (caller) => found.push(caller));
      leave();
      while (reads.length === 0) await new Promise((resolve) => setImmediate(resolve));
      for (const fresh of reads.splice(0)) fresh();
      expect(found).toMatchObject([{ code: "UNAUTHENTICATED" }]);
    }
  });

  it("disconnecting during authentication does not bypass the certificate check", () => {
    enableAuth();
    const { connection, leave } = departedCredentials("bert", () => undefined);
    const found: unknown[] = [];
    callers.identify(credentialsWith("quorate_2", connection), (caller) => found.push(caller));
    leave();
    const token = { id: "u", user: "anna", userId: "1", note: "", createdMs: 0, expiresMs: 0 };
    change(put(authKey("token", hashOf("quorate_2")), authValue<"token">(token)));
    reads[0]?.();
    expect(found).toMatchObject([{ message: expect.stringContaining("different users") }]);
  });
});

it("a change rechecks every open stream, also those that an unfinished recheck has passed", async () => {
  let nowMs = 0;
  const now = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const looks: string[] = [];
  const forgets = ["a", "b"].map((name) =>
    callers.whileOpen(() => {
      looks.push(name);
      nowMs += bounds.readsTurnMs;
    }),
  );
  callers.stateChanged();
  expect(looks).toEqual(["a"]);
  setToken();
  callers.stateChanged();
  await nextTurn();
  await nextTurn();
  change(put("/other", "1"));
  callers.stateChanged();
  for (const forget of forgets) forget();
  now.mockRestore();
  expect(looks).toEqual(["a", "b", "a"]);
});

it("an open stream is rechecked periodically, and becomes invalid when its token or user is deleted", () => {
  vi.useFakeTimers();
  try {
    const caller: Caller = { user: "anna", tokenHash: hashOf(secret) };
    let looks = 0;
    const forget = callers.whileOpen(() => {
      looks += 1;
    });
    vi.advanceTimersByTime(1_000);
    const before = looks;
    setToken(Date.now() + 5_000);
    enableAuth();
    vi.advanceTimersByTime(1_000);
    expect(looks).toBeGreaterThan(before);
    expect(callers.problemOf(caller)).toBeUndefined();
    vi.advanceTimersByTime(5_000);
    expect(callers.problemOf(caller)).toMatchObject({ code: "UNAUTHENTICATED" });
    expect(callers.problemOf({ user: "anna", tokenHash: undefined })).toBeUndefined();
    expect(callers.problemOf({ user: "carl", tokenHash: undefined })).toMatchObject({
      code: "UNAUTHENTICATED",
    });
    forget();
    const after = looks;
    vi.advanceTimersByTime(5_000);
    expect(looks).toBe(after);
  } finally {
    vi.useRealTimers();
  }
});
