import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type CliEnd, cli } from "./cli-run.ts";

let dir: string;

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-certificates-"));
  for (const args of [["init"], ["node", "n1"], ["client", "ann"], ["client", "n1"]]) {
    expect(await cert(...args)).toMatchObject({ code: 0, stderr: "" });
  }
});

afterAll(() => rmSync(dir, { recursive: true, force: true }));

const cert = (...args: string[]): Promise<CliEnd> => cli(["cert", ...args, "--dir", dir]);
const file = (name: string): string => join(dir, name);

it("creates a node's certificate folder without the CA keys, and renews existing certificates", async () => {
  const machine = join(dir, "machines", "n2");
  const made = await cert("node", "n2", "--machine", machine);
  expect(made).toMatchObject({ code: 0, stderr: "" });
  const names = readdirSync(machine)
    .filter((name) => name !== ".gitignore")
    .sort();
  const kinds = ["ca", "cert", "crl", "key"];
  expect(names).toEqual(["client", "peer"].flatMap((port) => kinds.map((kind) => `${port}-${kind}.pem`)));
  for (const name of names) {
    expect(made.stdout).toContain(
      `--${name.replace("-", "-tls-").replace(".pem", "")} ${join(machine, name)}`,
    );
    expect(statSync(join(machine, name)).mode & 0o077).toBe(name.endsWith("-key.pem") ? 0 : 0o044);
  }
  const before = readFileSync(join(machine, "peer-cert.pem"), "utf8");
  expect(await cert("node", "n2", "--machine", machine, "--force")).toMatchObject({ code: 0 });
  expect(readFileSync(join(machine, "peer-cert.pem"), "utf8")).not.toBe(before);
  expect(readFileSync(join(machine, "peer-cert.pem"), "utf8")).toBe(
    readFileSync(file("n2-peer.crt"), "utf8"),
  );
});

it("keeps the host names of a node's certificate, unless they are dropped explicitly", async () => {
  const names = async (...args: string[]): Promise<unknown> => {
    const { stdout } = await cert("node", "n5", ...args, "-o", "json");
    const { hosts }: { hosts: unknown } = JSON.parse(stdout);
    for (const each of ["n5.crt", "n5-peer.crt"]) {
      const { subjectAltName = "" } = new X509Certificate(readFileSync(file(each)));
      expect(subjectAltName.split(", ")).toHaveLength(Array.isArray(hosts) ? hosts.length : 0);
    }
    return hosts;
  };
  const own = ["n5", "localhost", "127.0.0.1", "::1"];
  const given = ["n5.example.com", "10.0.0.7", "fd00::7"];
  await names(...given.flatMap((host) => ["--host", host]));
  expect(await names("--force")).toEqual([...own, "n5.example.com", "10.0.0.7", "fd00:0:0:0:0:0:0:7"]);
  expect(await names("--force")).toEqual([...own, "n5.example.com", "10.0.0.7", "fd00:0:0:0:0:0:0:7"]);
  const dropped = ["--drop-host", "N5.example.com", "--drop-host", "fd00::7"];
  expect(await names("--force", "--host", "n5.example.org", ...dropped)).toEqual([
    ...own,
    "10.0.0.7",
    "n5.example.org",
  ]);
});

it("keeps the names that only the node's folder has, when the CAs are new", async () => {
  const machine = join(dir, "machines", "n6");
  await cert("node", "n6", "--machine", machine, "--host", "10.0.0.6", "--host", "*.example.com");
  const renewed = ["--dir", join(dir, "renewed")];
  await cli(["cert", "init", ...renewed]);
  expect(await cli(["cert", "node", "n6", "--machine", machine, "--host", "lb", ...renewed])).toMatchObject({
    code: 0,
    stderr: "",
  });
  for (const name of ["client-cert.pem", "peer-cert.pem"]) {
    const { subjectAltName } = new X509Certificate(readFileSync(join(machine, name)));
    expect(subjectAltName).toMatch(/10\.0\.0\.6, DNS:\*\.example\.com, DNS:lb$/);
  }
});

it("warns of every name that it cannot keep or drop", async () => {
  const machine = ["--machine", join(dir, "machines", "staging")];
  await cert("node", "n7", "--host", "10.0.0.7", ...machine);
  // With the names of n7, n8 could impersonate it.
  const other = await cert("node", "n8", ...machine, "-o", "json");
  expect(JSON.parse(other.stdout).hosts).toEqual(["n8", "localhost", "127.0.0.1", "::1"]);
  expect(other.stderr).toContain("also had n7, 10.0.0.7");
  writeFileSync(file("n7-peer.crt"), "");
  const { code, stderr } = await cert("node", "n7", "--force", "--drop-host", "localhost,typo");
  expect(code).toBe(0);
  for (const warning of ["need localhost", "did not have typo", "n7-peer.crt: the file is empty"]) {
    expect(stderr).toContain(warning);
  }
  expect(new X509Certificate(readFileSync(file("n7-peer.crt"))).checkIP("10.0.0.7")).toBeDefined();
});

it("prints options that are correctly quoted for the shell, whatever the file paths", async () => {
  const { stdout } = await cert("node", "n3", "--machine", join(dir, "it's n3"));
  const words = execFileSync("sh", ["-c", `printf '%s\\n' ${stdout}`], { encoding: "utf8" }).trimEnd();
  const files = words.split("\n").filter((_, at) => at % 2 === 1);
  expect([files.length, files.filter((each) => !existsSync(each))]).toEqual([8, []]);
});

it("refuses to replace a CA whose key is missing, and leaves it unchanged", async () => {
  const elsewhere = mkdtempSync(join(dir, "without-key-"));
  for (const name of ["ca.crt", "peer-ca.crt", "peer-ca.key"])
    copyFileSync(file(name), join(elsewhere, name));
  const refused = await cli(["cert", "init", "--dir", elsewhere]);
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("already exists") });
  expect(readdirSync(elsewhere).sort()).toEqual(["ca.crt", "peer-ca.crt", "peer-ca.key"]);
});

it("issuing a certificate never overwrites the files of a CA or of another subject", async () => {
  const before = readFileSync(file("ca.key"), "utf8");
  for (const args of [
    ["node", "ca"],
    ["node", "peer-ca"],
    ["node", "client-ann"],
    ["node", "n1-peer"],
  ]) {
    for (const force of [[], ["--force"]]) {
      const refused = await cert(...args, ...force);
      expect(refused).toMatchObject({ code: 2, stderr: expect.stringMatching(/is the certificate of/) });
    }
  }
  expect(readFileSync(file("ca.key"), "utf8")).toBe(before);
});

it("adds a certificate to the revocation list only once, and keeps earlier revocations", async () => {
  const empty = readFileSync(file("ca.crl"), "utf8");
  expect(await cert("revoke", "ann")).toMatchObject({ code: 0, stdout: expect.stringContaining("ca.crl") });
  const one = readFileSync(file("ca.crl"), "utf8");
  await cert("revoke", "ann");
  const again = readFileSync(file("ca.crl"), "utf8");
  await cert("revoke", file("n1.crt"));
  const two = readFileSync(file("ca.crl"), "utf8");
  // Each entry (serial number, date and framing) takes about 35 bytes; signature lengths vary by one or two.
  const lengths = [empty, one, again, two].map(
    (pem) => Buffer.from(pem.split("-----")[2] ?? "", "base64").length,
  );
  const [none = 0, first = 0, second = 0, third = 0] = lengths;
  expect(first - none).toBeGreaterThan(30);
  expect(Math.abs(second - first)).toBeLessThan(4);
  expect(third - second).toBeGreaterThan(30);
  // The two extensions that RFC 5280 requires in a CRL: its number, here 4, and the authority key identifier.
  const hexOf = (pem: string): string => Buffer.from(pem.split("-----")[2] ?? "", "base64").toString("hex");
  expect(hexOf(two)).toContain("0603551d140403020104");
  const [, key] = /0603551d0e04160414(.{40})/.exec(hexOf(readFileSync(file("ca.crt"), "utf8"))) ?? [];
  expect(/0603551d23041830168014(.{40})/.exec(hexOf(two))?.[1]).toBe(key);
});

it("revokes a node's earlier certificates too, as far as the current CAs signed them", async () => {
  const own = ["--dir", join(dir, "earlier")];
  const serials: string[] = [];
  for (const words of ["init", "node n1", "init --force", "node n1 --force", "node n1 --force"]) {
    await cli(["cert", ...words.split(" "), ...own]);
    if (words !== "node n1 --force") continue;
    for (const name of ["n1.crt", "n1-peer.crt"]) {
      serials.push(new X509Certificate(readFileSync(file(`earlier/${name}`))).serialNumber);
    }
  }
  const { revoked } = JSON.parse((await cli(["cert", "revoke", "n1", "-o", "json", ...own])).stdout);
  expect(revoked.map(({ serial }) => serial).sort()).toEqual(serials.sort());
});

it("says which certificate it cannot revoke, and why", async () => {
  expect(await cert("revoke", "bob")).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/no certificate .* bob/),
  });
  expect(await cert("revoke", "ca")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("is a CA certificate"),
  });
  const both = await cert("revoke", "n1");
  expect(both).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("a node and a client are named n1"),
  });
  const stranger = mkdtempSync(join(dir, "other-"));
  await cli(["cert", "init", "--dir", stranger]);
  await cli(["cert", "client", "eve", "--dir", stranger]);
  copyFileSync(join(stranger, "client-eve.crt"), file("eve.pem"));
  const foreign = await cert("revoke", file("eve.pem"));
  expect(foreign).toMatchObject({ code: 2, stderr: expect.stringContaining("no CA in") });
});
