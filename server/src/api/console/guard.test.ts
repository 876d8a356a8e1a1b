import type { IncomingMessage } from "node:http";
import { describe, expect, it } from "vitest";
import { admit, hostOf, PAGE_HEADER } from "./guard.ts";

const hosts = new Set(["quorate.example.com"]);
const fromPage = { [PAGE_HEADER]: "1", "sec-fetch-site": "same-origin" };

/** The error for a request with these headers; undefined if it is accepted. */
function refusal(
  headers: Readonly<Record<string, string>>,
  { isSecured = false, clientsNeedCertificates = false, clientsAreLocal = false, socket = {} } = {},
): string | undefined {
  try {
    const settings = { isSecured: () => isSecured, clientsNeedCertificates, clientsAreLocal, hosts };
    admit({ headers, socket } as unknown as IncomingMessage, settings);
    return undefined;
  } catch (thrown) {
    return (thrown as Error).message;
  }
}

describe("the console's guard", () => {
  it("the console API accepts requests only from its own page, with or without authentication", () => {
    for (const isSecured of [true, false]) {
      expect(refusal({ host: "127.0.0.1:7402" }, { isSecured })).toContain("same-origin");
      const elsewhere = { ...fromPage, "sec-fetch-site": "cross-site", host: "127.0.0.1:7402" };
      expect(refusal(elsewhere, { isSecured })).toContain("same-origin");
    }
  });

  it.each([
    "127.0.0.1:7402",
    "[::1]:7402",
    "localhost:7402",
    "n1",
    "quorate.localhost",
    "Quorate.example.com:80",
  ])("the console accepts the host %s while authentication is off", (host) =>
    expect(refusal({ ...fromPage, host })).toBeUndefined(),
  );

  it("rejects a host name that could be used for DNS rebinding, and explains how to allow it", () => {
    const host = "rebound.example.net:7402";
    expect(refusal({ ...fromPage, host })).toContain("--console-hosts rebound.example.net");
    expect(refusal({ ...fromPage, host }, { isSecured: true })).toBeUndefined();
    expect(refusal({ ...fromPage, host }, { socket: { encrypted: true } })).toBeUndefined();
  });

  it("the console does not bypass required client certificates", () => {
    const given = { ...fromPage, host: "127.0.0.1" };
    expect(refusal(given, { clientsNeedCertificates: true })).toContain("--http-tls-ca");
    expect(refusal(given, { clientsNeedCertificates: true, isSecured: true })).toBeUndefined();
  });

  it("the console rejects remote requests if the client port is local only", () => {
    const given = { ...fromPage, host: "10.0.0.1:7402" };
    const from = (remoteAddress: string): object => ({ clientsAreLocal: true, socket: { remoteAddress } });
    expect(refusal(given, from("10.0.0.9"))).toContain("--client-listen");
    expect(refusal(given, { ...from("10.0.0.9"), isSecured: true })).toBeUndefined();
    for (const here of ["127.0.0.1", "::ffff:127.0.0.1", "::1"])
      expect(refusal(given, from(here))).toBeUndefined();
  });

  it("extracts the host from each form of address", () => {
    expect(["a.b:1", "[::1]:2", "A.", ""].map(hostOf)).toEqual(["a.b", "::1", "a", ""]);
  });
});
