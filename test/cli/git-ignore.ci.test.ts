import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { CliProcess, cli, cliProcess } from "./cli-run.ts";

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
});
afterAll(() => cluster[Symbol.asyncDispose]());

function folder(): string {
  const dir = mkdtempSync(join(tmpdir(), "quorate-git-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

function repository(): string {
  const dir = folder();
  execFileSync("git", ["init", "--quiet"], { cwd: dir });
  return dir;
}

/** The files that `git add -A` would stage, whatever the user's own settings ignore. */
function staged(dir: string): string[] {
  const args = ["ls-files", "--others", "--exclude-per-directory=.gitignore", "-z"];
  return execFileSync("git", args, { cwd: dir, encoding: "utf8" }).split("\0").slice(0, -1);
}

async function run(...args: string[]): Promise<void> {
  expect(await cli(args, { endpoints: cluster.endpoints })).toMatchObject({ code: 0 });
}

it("hides the folders of init, and nothing next to them", async () => {
  const dir = repository();
  writeFileSync(join(dir, "notes.md"), "");
  await run("init", "n1=10.0.0.1", "--dir", dir);
  await run("init", "n2=10.0.0.2", "--dir", dir, "--add");
  expect(staged(dir)).toEqual(["notes.md"]);
});

it("hides only the keys among a user's files, and keeps the user's own rules", async () => {
  const dir = repository();
  mkdirSync(join(dir, "docs"));
  for (const file of ["own.key", "docs/ca.key", "a.log", "client-ax.key"]) writeFileSync(join(dir, file), "");
  writeFileSync(join(dir, ".gitignore"), "!*.key\r\n*.log");
  await run("cert", "init", "--dir", dir);
  await run("cert", "client", "a[x]", "--dir", dir);
  await run("cert", "node", "n1", "--dir", dir, "--machine", join(dir, "docs"));
  const rules = readFileSync(join(dir, ".gitignore"), "utf8");
  await run("cert", "node", "n1", "--dir", dir, "--force");

  expect(staged(dir).filter((file) => /key|log/.test(file))).toEqual([
    "client-ax.key",
    "docs/ca.key",
    "own.key",
  ]);
  expect(staged(dir)).toContain("ca.crt");
  expect(readFileSync(join(dir, ".gitignore"), "utf8")).toBe(rules);
});

it("hides an application's token in the repository to which it is copied", async () => {
  const [made, application] = [join(folder(), "shop"), repository()];
  await run("credentials", "shop", "/orders", "--dir", made);
  cpSync(made, application, { recursive: true });
  writeFileSync(join(application, "main.js"), "");
  expect(staged(application)).toEqual([".gitignore", "main.js"]);
});

it("hides a file of contexts once it has a token", async () => {
  const dir = repository();
  const env = { QUORATE_CONTEXTS: join(dir, "contexts.json") };
  await cli(["context", "set", "a", "--endpoints", "a"], { env });
  expect(staged(dir)).toEqual(["contexts.json"]);
  await cli(["context", "set", "b", "--token", "secret"], { env });
  expect(staged(dir)).toEqual([".gitignore"]);
});

it("hides backups and snapshots in a repository, and adds no file elsewhere", async () => {
  await using withoutUsers = await LocalCluster.start({ nodes: 1 });
  const [dir, elsewhere] = [repository(), folder()];
  const at = ["--endpoints", withoutUsers.endpoints.join()];
  await run("backup", "create", join(dir, "first backup"), ...at);
  await run("snapshot", "save", join(dir, "first.snapshot"), ...at);
  await run("backup", "create", join(elsewhere, "nightly"), ...at);
  expect(staged(dir)).toEqual([".gitignore"]);
  expect(existsSync(join(elsewhere, ".gitignore"))).toBe(false);
});

it("hides the data of a development cluster", async () => {
  const dir = repository();
  await using dev = new CliProcess(["dev", "--nodes", "1", "--port", "0", "--data-dir", join(dir, "data")]);
  await dev.prints(/^ready: /m);
  expect(staged(dir)).toEqual([]);
  dev.signal("SIGINT");
  await dev.end();
});

it("warns, but writes the keys, if it cannot extend .gitignore", async () => {
  const dir = repository();
  mkdirSync(join(dir, ".gitignore"));
  expect(await cliProcess(["cert", "init", "--dir", dir])).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/git may stage \S+ca\.key/),
  });
});
