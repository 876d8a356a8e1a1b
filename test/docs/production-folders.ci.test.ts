import { execSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readGlobalOptions } from "../../cli/src/arguments/global-options.ts";
import { readOptions } from "../../server/src/options/read-options.ts";
import { cli, root } from "../cli/cli-run.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate init-"));
});
afterEach(() => rmSync(dir, { recursive: true }));

const init = (words: string) => cli(["init", ...words.split(" "), "--dir", dir]);
const read = (path: string) => readFileSync(join(dir, path), "utf8");
const optionsOf = (folder: string) =>
  readOptions(["--config", join(dir, folder, "quorate.yaml")], {}, expect.unreachable);

/** The path and text of every file. */
function files() {
  return readdirSync(dir, { recursive: true })
    .filter((path) => statSync(join(dir, path)).isFile())
    .map((path) => [path, read(path)]);
}

it("secrets are private and not printed, and the CAs' keys stay with the administrator", async () => {
  const { stdout, stderr } = await init("n1=a.example");
  const secret = /PRIVATE KEY|quorate_[0-9a-f]{64}/;
  expect(stdout + stderr).not.toMatch(secret);
  const authorityKeys = [read("admin/ca.key"), read("admin/peer-ca.key")];
  for (const [path, text] of files()) {
    if (secret.test(text)) expect(statSync(join(dir, path)).mode & 0o077, path).toBe(0);
    if (authorityKeys.includes(text)) expect(path).toMatch(/^admin/);
  }
});

it("folders work after a move, and after an editor on Windows has saved their files", async () => {
  await init("n1=a.example,n2=2001:db8::2 --backup-dir /mnt/#1");
  for (const [path, text] of files())
    writeFileSync(join(dir, path), `\ufeff${text.replaceAll("\n", "\r\n")}`);
  expect(await init("n3=[2001:db8::3]:8401 --add")).toMatchObject({ code: 0 });
  renameSync(join(dir, "n2"), join(dir, "moved"));
  const founder = await optionsOf("moved");
  expect(founder).toMatchObject({
    clientListen: { host: "::", port: 7400 },
    clientAdvertise: "[2001:db8::2]:7400",
    peerTlsKey: join(dir, "moved/peer-key.pem"),
  });
  expect(await optionsOf("n3")).toMatchObject({
    clusterToken: founder.clusterToken,
    initialCluster: founder.initialCluster,
    httpListen: { host: "::", port: 8402 },
    backupDir: "/mnt/#1",
  });
  renameSync(join(dir, "admin"), join(dir, "safe"));
  const { endpoints, tls } = readGlobalOptions({}, { QUORATE_CONTEXTS: join(dir, "safe/contexts.json") });
  expect(endpoints).toEqual(["a.example:7400", "[2001:db8::2]:7400", "[2001:db8::3]:8400"]);
  expect(tls().ca).toContain("CERTIFICATE");
});

it.each([
  ["--add", "<nodes> is missing"],
  ["n1=a b", "write NAME=HOST"],
  ["..=a", "does not begin with"],
  ["n1=10.0.0.256", "not a host name"],
  ["n1=a:70000", "not a host name"],
  ["n1=a:65535", "ports below and above"],
  ["n1=0.0.0.0", "not a wildcard"],
  ["n1=a N1=b", "is taken"],
  ["n1-peer=a n1=b", "is taken"],
  ["admin=a", "is taken"],
  ["n1=a n2=a:7403", "would share a port"],
  ["n1=localhost n2=b", "for all nodes or for none"],
  [Array.from({ length: 17 }, (_, at) => `n${at}=h${at}`).join(), "limited to 16 members"],
  ["n1=a --backup-dir backups", "absolute path"],
  ["n4=a --add", "give the directory that"],
  ["--update", "lost-admin-folder"],
  ["n1=a --from nowhere", "give the directory that"],
  ["n1=a --add --update", "only one of"],
  ["n1=a --drop-host b", "needs --update"],
  ["n1 --remove --host b", "takes neither"],
])("init %s writes nothing", async (words, problem) => {
  expect(await init(words)).toMatchObject({ code: 2, stderr: expect.stringContaining(problem) });
  expect(readdirSync(dir)).toEqual([]);
});

it("a command that fails leaves an existing cluster's files unchanged", async () => {
  await init("n1=a");
  rmSync(join(dir, "admin/peer-ca.key"));
  const before = files();
  for (const [words, problem] of [
    ["n2=b", "use --add"],
    ["n1=b --add", "is taken"],
    ["n2=b --add", "peer-ca.key"],
    ["--update", "peer-ca.key"],
    ["n1 --remove", "needs a node"],
    ["n2 --remove", "there is no node n2"],
  ]) {
    expect(await init(words)).toMatchObject({ code: 2, stderr: expect.stringContaining(problem) });
  }
  expect(files()).toEqual(before);
});

it.each(["restore-backup", "damaged-data-directory"])(
  "the runbook %s keeps a node's backups",
  async (name) => {
    await init("n1=a");
    const { dataDir, backupDir } = await optionsOf("n1");
    for (const folder of [backupDir, join(dataDir, "log")]) mkdirSync(folder, { recursive: true });
    const page = readFileSync(join(root, `docs/runbooks/${name}.md`), "utf8");
    const [, selection] = /find \/var\/lib\/quorate (.*) -exec mv/.exec(page);
    expect(execSync(`find . ${selection}`, { cwd: dataDir, encoding: "utf8" })).toBe("./log\n");
  },
);

it("an added node can take over the address of an earlier one, but not some of its ports", async () => {
  await init("n1=a n2=b");
  expect((await init("n3=b:7402 --add")).stderr).toContain("would share a port");
  for (const node of ["n3=b", "n4=c"]) expect(await init(`${node} --add`)).toMatchObject({ code: 0 });
  expect(read("admin/contexts.json")).toContain('"a:7400,b:7400,c:7400"');
});

it("a cert command that finds no CA points to the administrator's folder", async () => {
  const adviceFor = async (folder: string) => (await cli(["cert", "client", "shop", "--dir", folder])).stderr;
  expect(await adviceFor(dir)).toContain("--dir cluster/admin");
  expect(await adviceFor(join(dir, "admin"))).toContain("quorate runbook lost-admin-folder");
  await init("n1=a");
  expect(await adviceFor(dir)).toContain(`pass --dir '${join(dir, "admin")}'`);
});
