import type { PeerCertificate } from "node:tls";
import { describe, expect, it } from "vitest";
import { judgeCertificate, type KnownNames } from "./member-certificate.js";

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

describe("the certificate of a caller that says it is a member", () => {
  it.each([
    ["its name", "DNS:n2"],
    ["its address", "IP Address:10.0.0.2"],
    ["the host name at which it is dialled", "DNS:other, DNS:n2.example.com"],
    ["all hosts of a domain", "DNS:*.example.com"],
  ])("is its own when it is for %s", (_, names) => {
    expect(judge(n2, names)).toBe("its own");
  });

  it.each([
    ["another member", "DNS:n3, IP Address:10.0.0.3"],
    ["part of its name", "DNS:n"],
    ["a domain that it is not in", "DNS:*.example.org"],
    ["nobody, whatever its common name", undefined],
    ["an address, whatever its common name", "IP Address:10.0.0.3"],
  ])("is refused when it is for %s", (_, names) => {
    for (const known of [led, leaderless]) {
      expect(judge(n2, names, known)).toEqual({ problem: expect.stringContaining("n2 or 10.0.0.2") });
    }
  });
});

describe("a caller that this node knows no member of, or elsewhere", () => {
  const added = { id: 4, address: "10.0.0.4:7401", readdressed: false };
  const moved = { id: 2, address: "[fd00::2]:7401", readdressed: true };

  it("is let in for the time being while no known member leads: it may lead itself", () => {
    expect(judge(added, "IP Address:10.0.0.4", leaderless)).toBe("unsettled");
    expect(judge(moved, "IP Address:fd00::2", leaderless)).toBe("unsettled");
  });

  it("is refused while one does, which tells who belongs to the cluster", () => {
    expect(judge(added, "IP Address:10.0.0.4")).toEqual({
      problem: expect.stringContaining("no record of member"),
    });
    expect(judge(moved, "IP Address:fd00::2")).toEqual({ problem: expect.any(String) });
  });

  it("goes on when it leads itself, though nobody gets in by saying so", () => {
    const itself: KnownNames = { ...led, knownLeader: 2 };
    const own = certificate("IP Address:fd00::2");
    expect(judgeCertificate(moved, own, itself, true)).toBe("unsettled");
    expect(judgeCertificate(moved, own, itself)).toEqual({ problem: expect.any(String) });
    expect(judgeCertificate(moved, own, led, true)).toEqual({ problem: expect.any(String) });
  });

  it("is refused with a certificate for another address than it gives", () => {
    expect(judge(added, "IP Address:10.0.0.9", leaderless)).toEqual({ problem: expect.any(String) });
    expect(judge({ ...added, address: "" }, "DNS:x", leaderless)).toEqual({ problem: expect.any(String) });
  });
});
