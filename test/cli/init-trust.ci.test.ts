import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { cli } from "./cli-run.ts";

let folder: string;
const path = (name: string): string => join(folder, name);
const text = (name: string): string => readFileSync(path(name), "utf8");
/** The certificates or revocation lists in these files. */
const items = (...names: string[]) => names.flatMap((name) => text(name).match(/-----BEGIN[^-]+-----[^-]+/g));

async function quorate(line: string, dir = "cluster") {
  const end = await cli([...line.split(" "), "--dir", path(dir)]);
  expect(end).toMatchObject({ code: 0 });
  return end;
}

function expectTrusted(node: string): void {
  expect(items(`${node}/client-ca.pem`)).toEqual(items(`${node}/../admin/ca.crt`, "company/ca.crt"));
  expect(items(`${node}/client-crl.pem`)).toEqual(items(`${node}/../admin/ca.crl`, "company/ca.crl"));
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "quorate-trust-"));
  await quorate("init n1=10.0.0.1");
  await quorate("cert init", "company");
  appendFileSync(path("cluster/n1/client-ca.pem"), text("company/ca.crt"));
  appendFileSync(path("cluster/n1/client-crl.pem"), text("company/ca.crl"));
});

afterEach(() => rmSync(folder, { recursive: true }));

it("renewals keep an added CA and its revocation list, and replace the cluster's own list", async () => {
  await quorate("cert client ann", "cluster/admin");
  await quorate("cert revoke ann", "cluster/admin");
  for (let round = 0; round < 2; round += 1) {
    const { stdout, stderr } = await quorate("init --update");
    expect(stdout).toContain("Copy the .pem files");
    expect(stderr).toContain("client-ca.pem also keeps trusting");
    expectTrusted("cluster/n1");
  }
});

it("an added node and a successor cluster trust the added CA too", async () => {
  await quorate("init n2=10.0.0.2 --add");
  expectTrusted("cluster/n2");
  await quorate(`init m1=10.0.1.1 --from ${path("cluster")}`, "successor");
  expectTrusted("successor/m1");
});

it.each([false, true])(
  "new CAs replace only the old ones, and are announced until the last step; old CAs lost: %s",
  async (isLost) => {
    if (isLost) for (const name of ["ca.crt", "peer-ca.crt"]) rmSync(path(`cluster/admin/${name}`));
    await quorate("cert init --force", "cluster/admin");
    for (const line of ["init --update", "init --update", "init n2=10.0.0.2 --add"]) {
      expect((await quorate(line)).stdout).toContain("The CAs are new");
    }
    for (const node of ["cluster/n1", "cluster/n2"]) expectTrusted(node);
    expect(items("cluster/n1/peer-ca.pem")).toEqual(items("cluster/admin/peer-ca.crt"));
    rmSync(path("cluster/admin/old-cas.pem"));
    expect((await quorate("init --update")).stdout).toContain("Copy the .pem files");
  },
);
