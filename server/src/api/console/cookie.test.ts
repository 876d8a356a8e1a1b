import type { IncomingMessage } from "node:http";
import { expect, it } from "vitest";
import { TokenCookie } from "./cookie.js";

const cookie = new TokenCookie(7);
const from = (headers: object, socket = {}): IncomingMessage =>
  ({ headers, socket }) as unknown as IncomingMessage;

it("gives back the token that it keeps, beside the cookies of others", () => {
  const [kept = ""] = cookie.write("a.b+c/d=;%", from({})).join().split("; ");
  expect(cookie.read(from({ cookie: `other=1; ${kept}; more` }))).toBe("a.b+c/d=;%");
  expect(cookie.read(from({ cookie: "other=1" }))).toBeUndefined();
});

it("takes what no token can be for none, so that one can sign in again", () => {
  const [name = ""] = cookie.write("x", from({})).join().split("=");
  for (const value of ["", "%", "%E0%A4%A", "a%0Ab"]) {
    expect(cookie.read(from({ cookie: `${name}=${value}` }))).toBeUndefined();
  }
});

it("is sent only over TLS where the browser uses it, here or at a proxy", () => {
  expect(cookie.write("x", from({})).join()).not.toContain("Secure");
  expect(cookie.write("x", from({}, { encrypted: true })).join()).toContain("; Secure");
  expect(cookie.write("x", from({ "x-forwarded-proto": "https" })).join()).toContain("; Secure");
});

it("keeps a long token in parts that browsers take, which go when a short one follows", () => {
  const token = "x".repeat(9_000);
  const parts = cookie.write(token, from({})).map((header) => header.split("; ")[0] ?? "");
  expect(parts.map(({ length }) => length <= 4_096)).toEqual([true, true, true]);
  const request = from({ cookie: parts.toReversed().join("; ") });
  expect(cookie.read(request)).toBe(token);
  expect(cookie.write("y", request).map((header) => header.includes("Max-Age=0"))).toEqual([
    false,
    true,
    true,
  ]);
});

it("says so when a token is too long for any request", () =>
  expect(() => cookie.write("x".repeat(12_001), from({}))).toThrow("tokens of up to 12000 bytes"));
