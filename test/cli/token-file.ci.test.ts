import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { sleep } from "../eventually.ts";
import { CliProcess, cliProcess } from "./cli-run.ts";

const TTL_MS = 6_000;

it("commands keep their watch and lock when the token file is rotated, and read a pipe once", async () => {
  using folder = new CertificateFolder();
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect({ session: false });
  const { token } = await anybody.auth.enable();
  await using root = await cluster.connect({ token });
  const old = await root.auth.createToken("root");
  const reading = (name: string) => ({
    endpoints: cluster.endpoints,
    env: { QUORATE_TOKEN_FILE: folder.file(name) },
  });
  await writeFile(folder.file("token"), old.secret);
  await root.put("/watched", "before");
  await using watch = new CliProcess(["watch", "/watched", "--from-revision", "1"], reading("token"));
  await using lock = new CliProcess(["lock", "/lock", "--ttl", `${TTL_MS}ms`], reading("token"));
  await watch.prints(/before/);
  await lock.prints(/\d/);

  await writeFile(folder.file("token"), token);
  await root.auth.deleteToken(old.id);
  await sleep(1.25 * TTL_MS);
  await root.put("/watched", "after");
  await watch.prints(/after/);

  execFileSync("mkfifo", [folder.file("pipe")]);
  const holders = cliProcess(["who", "/lock"], reading("pipe"));
  await writeFile(folder.file("pipe"), token);
  expect(await holders).toMatchObject({ code: 0, stdout: expect.stringContaining("holds") });
});
