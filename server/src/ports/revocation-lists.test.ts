import { X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import { portBounds } from "./bounds.ts";
import { RevocationLists } from "./revocation-lists.ts";
import { between, namesakes, one, two } from "./revoked.test-support.ts";

const certificate = (pem: string): X509Certificate => new X509Certificate(pem);

it("revocation matches a certificate by issuer and serial number", () => {
  const lists = new RevocationLists(one.list, []);
  expect(lists.revokes(certificate(one.ann))).toBe(true);
  expect(lists.revokes(certificate(one.bob))).toBe(false);
  expect(lists.revokes(certificate(two.ann))).toBe(false);
});

it("reads the lists of several authorities in one file", () => {
  const lists = new RevocationLists(`of the first\n${one.list}\nof the second\n${two.list}`, []);
  const revoked = [one.ann, one.bob, two.ann, two.bob].map((pem) => lists.revokes(certificate(pem)));
  expect(revoked).toEqual([true, false, false, true]);
});

it("a certificate is revoked if its issuer is", () => {
  const authorities = [between.authority, between.signer].map(certificate);
  expect(new RevocationLists(between.list, authorities).revokes(certificate(between.cay))).toBe(true);
  expect(new RevocationLists(one.list, authorities).revokes(certificate(between.cay))).toBe(false);
});

it("a certificate is valid if any of its possible issuers is not revoked", () => {
  // Simulates a CA that was renewed with the same key.
  const renewed = Object.defineProperty(certificate(between.signer), "raw", {
    value: certificate(two.ann).raw,
  });
  const authorities = [certificate(between.authority), certificate(between.signer), renewed];
  const ann = certificate(between.cay);
  ann.checkIssued = (other) => other === renewed || other === authorities[1];
  expect(new RevocationLists(between.list, authorities).revokes(ann)).toBe(false);
});

it("no certificate is revoked without a revocation list", () => {
  expect(new RevocationLists("", []).revokes(certificate(one.ann))).toBe(false);
});

it("rejects a malformed revocation list instead of ignoring it", () => {
  const [begin = "", ...rest] = one.list.split("\n");
  const cut = one.list.slice(0, one.list.length / 2);
  const damaged = [begin, `AAAA${rest[0]}`, ...rest.slice(1)].join("\n");
  for (const text of ["nothing", one.ann, cut, one.list + cut, one.list + one.ann, damaged]) {
    expect(() => new RevocationLists(text, []), text).toThrow();
  }
  expect(() => new RevocationLists(" ".repeat(portBounds.revocationListsBytesMax + 1), [])).toThrow(
    /exceeds the limit/,
  );
});

it("distinguishes the revocation lists of foreign CAs from those of trusted CAs", () => {
  const trusted = [certificate(between.authority)];
  const files = [between.list, one.list + between.list, "", one.list];
  expect(files.map((pem) => new RevocationLists(pem, trusted).areForeign)).toEqual([
    false,
    false,
    false,
    true,
  ]);
});

it("detects the revocation list of another cluster whose CA has the same name", () => {
  const trusted = [certificate(namesakes.authority)];
  expect(new RevocationLists(namesakes.list, trusted).areForeign).toBe(false);
  expect(new RevocationLists(namesakes.otherList, trusted).areForeign).toBe(true);
});
