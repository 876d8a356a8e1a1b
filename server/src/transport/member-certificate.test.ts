import type { PeerCertificate } from "node:tls";
import { describe, expect, it } from "vitest";
import { judgeCertificate, type KnownNames } from "./member-certificate.ts";

const n2 = { id: 2, address: "10.0.0.2:7401", readdressed: false };
const led: KnownNames = {
  namesOf: (id) => (id === 2 ? ["n2", "10.0.0.2", "n2.example.com"] : undefined),
  knownLeader: 3,
};
const leaderless: KnownNames = { ...led, knownLeader: 0 };

const certificate = (subjectaltname?: string, CN = "n2"): PeerCertificate =>
  ({ subject: { CN }, ...(subjectaltname === undefined ? {} : { subjectaltname }) }) as PeerCertificate;

const judge = (claim: typeof n2, names: string | undefined, known = led) =>
  judgeCertificate(claim, certificate(names), known);

describe("the certificate of a peer that claims to be a member", () => {
  it.each([
    ["its name", "DNS:n2"],
    ["its address", "IP Address:10.0.0.2"],
    ["the host name at which it is dialled", "DNS:other, DNS:n2.example.com"],
    ["all hosts of a domain", "DNS:*.example.com"],
  ])("accepts a member certificate issued for %s", (_, names) => {
    expect(judge(n2, names)).toBe("its own");
  });

  it.each([
    ["another member", "DNS:n3, IP Address:10.0.0.3"],
    ["part of its name", "DNS:n"],
    ["a domain that it is not in", "DNS:*.example.org"],
    ["nobody, whatever its common name", undefined],
    ["an address, whatever its common name", "IP Address:10.0.0.3"],
  ])("rejects a member certificate issued for %s", (_, names) => {
    for (const known of [led, leaderless]) {
      expect(judge(n2, names, known)).toEqual({ problem: expect.stringContaining("n2 or 10.0.0.2") });
    }
  });
});

describe("a peer that is unknown, or known at another address", () => {
  const added = { id: 4, address: "10.0.0.4:7401", readdressed: false };
  const moved = { id: 2, address: "[fd00::2]:7401", readdressed: true };

  it("provisionally admits an unknown peer while no known member is leader", () => {
    expect(judge(added, "IP Address:10.0.0.4", leaderless)).toBe("unsettled");
    expect(judge(moved, "IP Address:fd00::2", leaderless)).toBe("unsettled");
  });

  it("rejects an unknown peer while a known member is leader", () => {
    expect(judge(added, "IP Address:10.0.0.4")).toEqual({
      problem: expect.stringContaining("no record of member"),
    });
    expect(judge(moved, "IP Address:fd00::2")).toEqual({ problem: expect.any(String) });
  });

  it("a provisionally admitted peer stays admitted as leader, but claiming the leader's id admits no new peer", () => {
    const itself: KnownNames = { ...led, knownLeader: 2 };
    const own = certificate("IP Address:fd00::2");
    expect(judgeCertificate(moved, own, itself, true)).toBe("unsettled");
    expect(judgeCertificate(moved, own, itself)).toEqual({ problem: expect.any(String) });
    expect(judgeCertificate(moved, own, led, true)).toEqual({ problem: expect.any(String) });
  });

  it("rejects an unknown peer whose certificate does not match its claimed address", () => {
    expect(judge(added, "IP Address:10.0.0.9", leaderless)).toEqual({ problem: expect.any(String) });
    expect(judge({ ...added, address: "" }, "DNS:x", leaderless)).toEqual({ problem: expect.any(String) });
  });
});
