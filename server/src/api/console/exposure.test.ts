import { expect, it } from "vitest";
import { exposesKeys } from "./exposure.ts";

const anywhere = { host: "0.0.0.0" };
const open = {
  console: "on",
  insecure: true,
  httpListen: anywhere,
  clientListen: anywhere,
  httpTlsCa: "",
  clientTlsCa: "",
} as const;

it("keys are exposed when other machines reach the console without credentials, even read-only", () => {
  expect(exposesKeys(open, false)).toBe(true);
  expect(exposesKeys({ ...open, console: "read-only" }, false)).toBe(true);
});

it("the console does not count as exposed if any one protection is enabled", () => {
  expect(exposesKeys(open, true)).toBe(false);
  for (const protection of [
    { console: "off" },
    { insecure: false },
    { httpListen: { host: "127.0.0.1" } },
    { clientListen: { host: "localhost" } },
    { httpTlsCa: "ca.crt" },
    { clientTlsCa: "ca.crt" },
  ] as const) {
    expect(exposesKeys({ ...open, ...protection }, false), JSON.stringify(protection)).toBe(false);
  }
});
