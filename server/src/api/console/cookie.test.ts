import type { IncomingMessage } from "node:http";
import { expect, it } from "vitest";
import { TokenCookie } from "./cookie.ts";

const cookie = new TokenCookie(7);
const from = (headers: object, socket = {}): IncomingMessage =>
  ({ headers, socket }) as unknown as IncomingMessage;

it("reads the token back from its cookie among unrelated cookies", () => {
  const [kept = ""] = cookie.write("a.b+c/d=;%", from({})).join().split("; ");
  expect(cookie.read(from({ cookie: `other=1; ${kept}; more` }))).toBe("a.b+c/d=;%");
  expect(cookie.read(from({ cookie: "other=1" }))).toBeUndefined();
});

it("ignores a malformed token cookie, so that the user can sign in again", () => {
  const [name = ""] = cookie.write("x", from({})).join().split("=");
  for (const value of ["", "%", "%E0%A4%A", "a%0Ab"]) {
    expect(cookie.read(from({ cookie: `${name}=${value}` }))).toBeUndefined();
  }
});

it("marks the cookie Secure when the browser uses TLS, directly or through a proxy", () => {
  expect(cookie.write("x", from({})).join()).not.toContain("Secure");
  expect(cookie.write("x", from({}, { encrypted: true })).join()).toContain("; Secure");
  expect(cookie.write("x", from({ "x-forwarded-proto": "https" })).join()).toContain("; Secure");
});

it("splits a long token across cookies, and clears the extra ones for a shorter token", () => {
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

it("rejects a token that is too long to store in cookies", () =>
  expect(() => cookie.write("x".repeat(12_001), from({}))).toThrow("tokens of up to 12000 bytes"));
