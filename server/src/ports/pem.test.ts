import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import { pemOf } from "#common/pem";
import { one, two } from "./revoked.test-support.ts";

const der = (pem: string): Buffer => Buffer.from(pem.replace(/-----[^-]+-----/g, ""), "base64");
const { privateKey } = generateKeyPairSync("ed25519", {
  privateKeyEncoding: { type: "pkcs8", format: "pem" },
  publicKeyEncoding: { type: "spki", format: "pem" },
});

it("certificates, keys and revocation lists are read in every PEM variant", () => {
  for (const [text, kind] of [
    [one.ann, "certificate"],
    [`${one.ann}${two.ann}`, "certificate"],
    [privateKey, "private key"],
    [one.list, "revocation list"],
  ] as const) {
    const remarked = `# signé\n${text}`;
    expect(pemOf(Buffer.from(text), kind)).toBe(text);
    for (const end of ["\n", "\r\n", "\r"]) {
      const lines = remarked.replaceAll("\n", end);
      expect(pemOf(Buffer.from(`\ufeff${lines}`), kind)).toBe(remarked);
      expect(pemOf(Buffer.from(`\ufeff${lines}`, "utf16le"), kind)).toBe(remarked);
      expect(pemOf(Buffer.from(lines, "latin1"), kind)).toBe(remarked);
    }
  }
});

it("certificates and revocation lists are read the same from DER as from PEM", () => {
  const read = new X509Certificate(pemOf(der(one.ann), "certificate"));
  expect(read.fingerprint256).toBe(new X509Certificate(one.ann).fingerprint256);
  expect(der(pemOf(der(one.list), "revocation list"))).toEqual(der(one.list));
});

it("a TLS file without the expected content is rejected, not treated as unrestricted", () => {
  const cut = one.ann.slice(0, 200);
  const refused = [
    ["", "certificate", "the file is empty"],
    ["", "revocation list", "the file is empty"],
    ["\n", "certificate", "it contains no certificate in PEM format"],
    [privateKey, "certificate", "it contains a private key, but no certificate"],
    [one.ann, "private key", "it contains a certificate, but no private key"],
    [one.ann, "revocation list", "it contains a certificate, but no revocation list"],
    [cut, "certificate", "a certificate in it is truncated"],
    [`${two.ann}${cut}`, "certificate", "a certificate in it is truncated"],
  ] as const;
  for (const [text, kind, reason] of refused) {
    expect(() => pemOf(Buffer.from(text), kind), `${kind} ${text}`).toThrow(reason);
  }
  expect(() => pemOf(Buffer.of(0x30, 0x03, 1, 2, 3), "certificate")).toThrow(
    "it contains no certificate in PEM format",
  );
});

it("reads every certificate in a file, however they were concatenated", () => {
  const both = `${one.ann}${two.ann}`;
  for (const text of [
    `${one.ann.trimEnd()}${two.ann}`,
    `\ufeff${one.ann}\ufeff${two.ann}`,
    `${one.ann}${two.ann.replace(/^/gm, "    ")}`,
    both.replaceAll("\n", "\u00a0\n\n"),
  ]) {
    expect(pemOf(Buffer.from(text), "certificate")).toBe(both);
  }
});

it.each(["pkcs8", "sec1"] as const)("reports a passphrase-protected key as such, in %s", (type) => {
  const key = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  const locked = key.export({ type, format: "pem", cipher: "aes-128-cbc", passphrase: "secret" });
  expect(() => pemOf(Buffer.from(locked), "private key")).toThrow("the key is protected by a passphrase");
});

it("a commented-out certificate is ignored", () => {
  const text = `${one.ann}# ${two.ann}`;
  expect(pemOf(Buffer.from(text), "certificate")).toBe(text);
});

it("a bundle that starts with the character 0 is not taken for DER", () => {
  const text = `0: Certificate\n${one.ann}1: Certificate\n${two.ann}`;
  expect(pemOf(Buffer.from(text), "certificate")).toBe(text);
});

it("every item of concatenated DER files is read", () => {
  const both = Buffer.concat([der(one.ann), der(two.ann)]);
  expect(pemOf(both, "certificate")).toBe(`${one.ann}${two.ann}`);
  const lists = Buffer.concat([der(one.list), der(one.list)]);
  expect(pemOf(lists, "revocation list")).toBe(`${one.list}${one.list}`);
});

it("a bundle that mixes encodings is rejected instead of losing a certificate", () => {
  const parts = [Buffer.from(one.ann), Buffer.from(`\ufeff${two.ann}`, "utf16le")];
  expect(() => pemOf(Buffer.concat(parts), "certificate")).toThrow("it mixes UTF-16");
});
