import { createPrivateKey, X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import { readGlobalOptions } from "../../arguments/global-options.ts";
import { runCli } from "../../program.ts";
import { library } from "./authority.ts";
import "./cert.ts";

// Load the library in advance, because that can be slow on a busy machine.
await library();

let dir = "";
const file = (name: string): string => join(dir, name);
const read = (name: string): string => readFileSync(file(name), "utf8");

async function cert(...args: string[]): Promise<{ code: number; stderr: string }> {
  const terminal = memoryTerminal({ QUORATE_CONTEXTS: file("none.json") });
  const code = await runCli(["cert", ...args, ...(args[0] === "show" ? [] : ["--dir", dir])], terminal);
  return { code, stderr: terminal.stderr().replaceAll(`${dir}/`, "") };
}

function tlsOf(ca: string, certificate: string, key: string): unknown {
  const given = { tlsCa: file(ca), tlsCert: file(certificate), tlsKey: file(key) };
  return readGlobalOptions(given, { QUORATE_CONTEXTS: file("none.json") }).tls?.();
}

const done = { code: 0, stderr: "" };

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-pem-"));
  expect(await cert("init")).toEqual(done);
  expect(await cert("client", "ann")).toEqual(done);
});

afterEach(() => rmSync(dir, { recursive: true }));

it.each<[string, (text: string) => string | Buffer]>([
  ["in UTF-16", (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le")],
  ["with carriage returns", (text) => text.replaceAll("\n", "\r")],
  ["with blanks around the lines", (text) => text.replace(/^.+$/gm, "  $& ")],
])("reads certificates, keys and revocation lists %s", async (_, saved) => {
  const tls = { ca: read("ca.crt"), cert: read("client-ann.crt"), key: read("client-ann.key") };
  for (const name of ["ca.crt", "ca.key", "ca.crl", "client-ann.crt", "client-ann.key"]) {
    writeFileSync(file(name), saved(read(name)));
  }
  expect(tlsOf("ca.crt", "client-ann.crt", "client-ann.key")).toEqual(tls);
  expect(await cert("client", "bob")).toEqual(done);
  const bob = new X509Certificate(read("client-bob.crt"));
  expect(bob.verify(new X509Certificate(tls.ca).publicKey)).toBe(true);
  expect(await cert("revoke", "bob")).toEqual(done);
  const list = Buffer.from(read("ca.crl").replace(/-----[^-]+-----/g, ""), "base64");
  expect(list.includes(bob.serialNumber, 0, "hex")).toBe(true);
});

it("reads CA certificates from DER, and from PEM files concatenated without a newline", () => {
  writeFileSync(file("der"), new X509Certificate(read("ca.crt")).raw);
  expect(tlsOf("der", "client-ann.crt", "client-ann.key")).toMatchObject({ ca: read("ca.crt") });
  writeFileSync(file("both"), read("ca.crt").trimEnd() + read("peer-ca.crt"));
  const ca = read("ca.crt") + read("peer-ca.crt");
  expect(tlsOf("both", "client-ann.crt", "client-ann.key")).toMatchObject({ ca });
});

it("rejects an invalid TLS file with the reason instead of ignoring it", () => {
  writeFileSync(file("empty"), "");
  writeFileSync(file("cut"), read("ca.crt").slice(0, 200));
  const locked = { type: "pkcs8", format: "pem", cipher: "aes-128-cbc", passphrase: "secret" } as const;
  writeFileSync(file("locked"), createPrivateKey(read("client-ann.key")).export(locked));
  for (const [ca, key, reason] of [
    ["empty", "client-ann.key", /^--tls-ca: .*empty: the file is empty$/],
    ["cut", "client-ann.key", /^--tls-ca: .*cut: a certificate in it is truncated$/],
    ["ca.key", "client-ann.key", /^--tls-ca: .*: it contains a private key, but no certificate$/],
    ["ca.crt", "locked", /^--tls-key: .*locked: the key is protected by a passphrase/],
    ["ca.crt", "ca.key", /^--tls-key is not the key of the certificate in --tls-cert$/],
  ] as const) {
    expect(() => tlsOf(ca, "client-ann.crt", key)).toThrow(reason);
  }
});

it("names an invalid CA file and signs nothing", async () => {
  const refused = (reason: string): unknown => ({ code: 2, stderr: `quorate: ${reason}\n` });
  expect(await cert("show", file("ca.crl"))).toEqual(
    refused("ca.crl: it contains a revocation list, but no certificate"),
  );
  writeFileSync(file("ca.crl"), "");
  expect(await cert("revoke", "ann")).toEqual(refused("ca.crl: the file is empty"));
  writeFileSync(file("ca.key"), read("peer-ca.key"));
  expect(await cert("client", "bob")).toEqual(refused("ca.key is not the key of ca.crt"));
  rmSync(file("ca.key"));
  expect(await cert("client", "bob")).toEqual(
    refused("there is no ca.key: run this command on the machine where the CA's key is kept"),
  );
});

it("issues a certificate that outlives its CA, with a warning", async () => {
  const stderr = expect.stringMatching(/^quorate: ca.crt expires at /);
  expect(await cert("client", "bob", "--days", "5000")).toEqual({ code: 0, stderr });
  expect(await cert("node", "n1", "--days", "5000")).toEqual({ code: 0, stderr });
  expect(await cert("node", "n2", "--days", "3650")).toEqual(done);
});

it("a node certificate covers the hosts of the given endpoints", async () => {
  expect(await cert("node", "n1", "--host", "10.0.0.1:7400,https://q.example,10.0.0.0/24")).toEqual({
    code: 0,
    stderr: 'quorate: --host: "10.0.0.0/24" is neither a host name nor an IP address, and is ignored\n',
  });
  const made = new X509Certificate(read("n1.crt"));
  expect([made.checkIP("10.0.0.1"), made.checkHost("q.example")]).toEqual(["10.0.0.1", "q.example"]);
});
