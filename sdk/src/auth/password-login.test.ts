import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../bounds.ts";
import { Unavailable } from "../errors/quorate-error.ts";
import { type GivenToken, PasswordLogin } from "./password-login.ts";

let asked: { resolve: (given: GivenToken) => void; reject: (error: Error) => void }[];
let login: PasswordLogin;

beforeEach(() => {
  // Fake only Date: test files share a process, and timers left by earlier files must not be captured.
  vi.useFakeTimers({ toFake: ["Date"] });
  asked = [];
  login = new PasswordLogin(
    () =>
      new Promise((resolve, reject) => {
        asked.push({ resolve, reject });
      }),
  );
});
afterEach(() => void vi.useRealTimers());

const given = (token: string): GivenToken => ({ token, ttlMs: token === "" ? 0 : 1_800_000 });

async function first(): Promise<void> {
  const tokens = [login.token(), login.token()];
  expect(asked).toHaveLength(1);
  asked[0]?.resolve(given("a"));
  expect(await Promise.all(tokens)).toEqual(["a", "a"]);
}

it("refreshes the token before it expires, while calls keep using the current one", async () => {
  await first();
  vi.advanceTimersByTime(899_999);
  expect(login.token()).toBe("a");
  expect(asked).toHaveLength(1);
  vi.advanceTimersByTime(1);
  expect([login.token(), login.token()]).toEqual(["a", "a"]);
  expect(asked).toHaveLength(2);
  asked[1]?.resolve(given("b"));
  await setImmediate();
  expect(login.token()).toBe("b");
});

it("retries a failed login after a delay, and blocks calls only once the token has expired", async () => {
  await first();
  vi.advanceTimersByTime(900_000);
  expect(login.token()).toBe("a");
  asked[1]?.reject(new Unavailable("nobody there"));
  await setImmediate();
  vi.advanceTimersByTime(bounds.loginRetryMs - 1);
  expect(login.token()).toBe("a");
  expect(asked).toHaveLength(2);
  vi.advanceTimersByTime(900_000);
  const waits = login.token();
  asked[2]?.reject(new Unavailable("nobody there"));
  await expect(waits).rejects.toThrow(Unavailable);
});

it("discards a token that the server rejects, and needs none while authentication is off", async () => {
  await first();
  login.rejected("of before");
  expect(login.token()).toBe("a");
  login.rejected("a");
  const next = login.token();
  asked[1]?.resolve(given(""));
  expect(await next).toBe("");
  vi.advanceTimersByTime(10_000_000_000);
  expect(login.token()).toBe("");
});
