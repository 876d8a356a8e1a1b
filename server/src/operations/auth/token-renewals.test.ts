import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { authKey, authOnKey, authValue } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { type Caller, Callers, nobody } from "./callers.ts";
import { newLoginToken } from "./login-tokens.ts";

const user = "anna~@東京";
const password = {
  userId: "1",
  salt: "",
  hash: "",
  cost: 1,
  blockSize: 1,
  parallelization: 1,
  tokenKey: "ab",
};
const MINUTE_MS = 60_000;
let callers: Callers;

beforeEach(() => {
  vi.useFakeTimers();
  const state = new TestMachine();
  state.run(put(authKey("user", user), authValue<"user">({ id: "1", roles: [] })));
  state.run(put(authKey("password", user), authValue<"password">(password)));
  state.run(put(authOnKey, "1"));
  callers = new Callers({ machine: state.machine, read: (done) => done() });
});

afterEach(() => vi.useRealTimers());

const login = (isRenewable: boolean): string =>
  newLoginToken(user, Date.now() + operationBounds.loginTtlMs, password, isRenewable);
const callerOf = (token: string): Promise<Caller> =>
  callers.recognize({ token, certificateName: () => undefined });

it("keeps a renewable token valid while it is used, and no longer", async () => {
  const [renewable, fixed] = [login(true), login(false)];
  for (let minute = 1; minute <= 100; minute += 1) {
    vi.advanceTimersByTime(MINUTE_MS);
    expect((await callerOf(renewable)).user).toBe(user);
    expect((await callerOf(fixed)).user).toBe(minute * MINUTE_MS < operationBounds.loginTtlMs ? user : "");
  }
  vi.advanceTimersByTime(operationBounds.loginTtlMs);
  expect(await callerOf(renewable)).toBe(nobody);
  expect(await callerOf(renewable)).toBe(nobody);
});

it("counts an open stream as use of its token", async () => {
  const token = login(true);
  const caller = await callerOf(token);
  const close = callers.whileOpen(() => callers.problemOf(caller));
  vi.advanceTimersByTime(2 * operationBounds.loginTtlMs);
  close();
  expect((await callerOf(token)).user).toBe(user);
});

it("rejects a token that its holder has marked as renewable", async () => {
  expect(await callerOf(login(false).replace("quorate_login", "quorate_renewable"))).toBe(nobody);
});
