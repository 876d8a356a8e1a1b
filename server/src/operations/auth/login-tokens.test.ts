import { expect, it } from "vitest";
import { isValid, newLoginToken, readLoginToken, withEndedLogin } from "./login-tokens.ts";

const DAY_MS = 86_400_000;
const record = { tokenKey: "ab" };
const login = (expiresMs) => readLoginToken(newLoginToken("ann", expiresMs, record));

it("ends one login of a user, and forgets it a day after its expiry", () => {
  const ended = withEndedLogin(record, login(1_000), 0);
  expect([isValid(login(1_000), ended), isValid(login(1_001), ended)]).toEqual([false, true]);
  expect(withEndedLogin(ended, login(3 * DAY_MS), 2 * DAY_MS).endedLogins).toEqual([3 * DAY_MS]);
});

it("ends all logins of a user instead of remembering more than a thousand", () => {
  let ended = record;
  for (let at = 1; at <= 1_001; at += 1) ended = withEndedLogin(ended, login(at), 0);
  expect(ended.endedLogins).toEqual([]);
  expect([1, 1_001, 2_000].map((at) => isValid(login(at), ended))).toEqual([false, false, false]);
});
