import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import { pemOf } from "./pem-file.js";
import { one, two } from "./revoked.test-support.js";

const der = (pem: string): Buffer => Buffer.from(pem.replace(/-----[^-]+-----/g, ""), "base64");
const { privateKey } = generateKeyPairSync("ed25519", {
  privateKeyEncoding: { type: "pkcs8", format: "pem" },
  publicKeyEncoding: { type: "spki", format: "pem" },
});

it("certificates, keys and lists are read in every spelling of PEM", () => {
  for (const [text, kind] of [
    [one.ann, "ca"],
    [`${one.ann}${two.ann}`, "cert"],
    [privateKey, "key"],
    [one.list, "crl"],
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

it("certificates and lists in DER are read as those in PEM", () => {
  const read = new X509Certificate(pemOf(der(one.ann), "ca"));
  expect(read.fingerprint256).toBe(new X509Certificate(one.ann).fingerprint256);
  expect(der(pemOf(der(one.list), "crl"))).toEqual(der(one.list));
});

it("a file without what it is for is refused, rather than taken for no restriction", () => {
  const cut = one.ann.slice(0, 200);
  const refused = [
    ["", "ca", "the file is empty"],
    ["", "crl", "the file is empty"],
    ["\n", "ca", "it holds no certificate in PEM"],
    [privateKey, "ca", "it holds no certificate in PEM"],
    [one.ann, "key", "it holds no private key in PEM"],
    [one.ann, "crl", "it holds no revocation list in PEM"],
    [cut, "cert", "a certificate in it is cut off"],
    [`${two.ann}${cut}`, "ca", "a certificate in it is cut off"],
  ] as const;
  for (const [text, kind, reason] of refused) {
    expect(() => pemOf(Buffer.from(text), kind), `${kind} ${text}`).toThrow(reason);
  }
  expect(() => pemOf(Buffer.of(0x30, 0x03, 1, 2, 3), "ca")).toThrow("it holds no certificate in PEM");
});

it("every certificate of a file counts, however they were put together", () => {
  const both = `${one.ann}${two.ann}`;
  for (const text of [
    `${one.ann.trimEnd()}${two.ann}`,
    `\ufeff${one.ann}\ufeff${two.ann}`,
    `${one.ann}${two.ann.replace(/^/gm, "    ")}`,
    both.replaceAll("\n", "\u00a0\n\n"),
  ]) {
    expect(pemOf(Buffer.from(text), "ca")).toBe(both);
  }
});

it.each(["pkcs8", "sec1"] as const)("a key with a passphrase is called that, in %s", (type) => {
  const key = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  const locked = key.export({ type, format: "pem", cipher: "aes-128-cbc", passphrase: "secret" });
  expect(() => pemOf(Buffer.from(locked), "key")).toThrow("the key has a passphrase");
});

it("a certificate that is commented out stays so", () => {
  const text = `${one.ann}# ${two.ann}`;
  expect(pemOf(Buffer.from(text), "ca")).toBe(text);
});
