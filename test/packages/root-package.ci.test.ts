import { execFile } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestProcess } from "../test-process.ts";
import { commonJsResults, runAsCommonJs } from "./commonjs.ts";
import { installQuorate } from "./quorate-package.ts";
import { typeErrors } from "./type-check.ts";

// Tests the `quorate` package as npm builds it for an archive or a git URL, installed without the optional
// SQLite dependency.

const run = promisify(execFile);
const root = join(import.meta.dirname, "../..");
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

let folder: string;
let installed: string;
let command: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "quorate-root-"));
  installed = join(folder, "node_modules/quorate");
  command = join(installed, "dist/cli/main.js");
  await installQuorate(folder);
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

describe("the package quorate", () => {
  it("the quorate package contains its commands and entry points, and no sources or tests", () => {
    const named = Object.values<string>({ ...manifest.bin, ...manifest.exports });
    expect(named.filter((path) => !existsSync(join(installed, path)))).toEqual([]);
    const files = readdirSync(installed, { recursive: true, encoding: "utf8" });
    expect(files.filter((path) => /(?<!\.d)\.tsx?$|\.test[.-]|^dist\/\./.test(path))).toEqual([]);
  });

  it("the quorate package contains the .proto files and their README, where that says they are", () => {
    const filesIn = (path: string) => readdirSync(path, { recursive: true, encoding: "utf8" }).sort();
    const shipped = join(installed, "proto/quorate");
    expect(filesIn(shipped)).toEqual(filesIn(join(root, "proto/quorate")));
    expect(readFileSync(join(shipped, "README.md"), "utf8")).toContain("node_modules/quorate/proto");
  });

  it.each(["node16", "esnext"] as const)(
    "the quorate package's types compile with module %s",
    async (module) => {
      const source = `import { connect, type Entry } from "quorate";
      import { startCluster } from "quorate/testing";
      const cluster = await startCluster();
      const quorate = await connect(cluster.endpoints);
      export const entry: Entry | undefined = await quorate.get("/a");
      // @ts-expect-error: a value is text or bytes
      await quorate.put("/a", 5);`;
      expect(await typeErrors(source, folder, root, module)).toBe("");
    },
  );

  it("the quorate package loads and compiles as CommonJS", async () => {
    expect(await runAsCommonJs(folder, "quorate")).toEqual(commonJsResults);
    const source = `import { connect } from "quorate";
      import { startCluster } from "quorate/testing";
      export const held: Promise<number> = startCluster()
        .then(({ endpoints }) => connect(endpoints))
        .then((quorate) => quorate.withLock("/l", (_, { token }) => token));`;
    expect(await typeErrors(source, folder, root, "node16", "main.cts")).toBe("");
  });

  it("the packaged quorate-jepsen prints the package's version", async () => {
    const jepsen = join(installed, manifest.bin["quorate-jepsen"] ?? "");
    const { stdout } = await run(process.execPath, [jepsen, "--version"], { cwd: folder });
    expect(stdout.trim()).toBe(manifest.version);
  });

  it("prints advice when SQLite is not installed", async () => {
    const args = ["dev", "--nodes", "1", "--port", "0", "--data-dir", join(folder, "refused")];
    const refused = await run(process.execPath, [command, ...args]).catch((error: unknown) => Object(error));
    expect(refused).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(
        /SQLite.*--omit=optional.*npm install better-sqlite3@13.*quorate dev --memory/,
      ),
      // No usage hints are printed, since no cluster started.
      stdout: expect.not.stringContaining("In another terminal"),
    });
    // The advice names this version.
    expect(manifest.optionalDependencies).toEqual({
      "better-sqlite3": expect.stringMatching(/^13\./),
    });
  });

  it.each(["inspect", "doctor"])("without SQLite, `quorate %s` prints the same advice", async (name) => {
    const args = [command, name, folder];
    await expect(run(process.execPath, args)).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^quorate: SQLite is not installed.*npm install/),
    });
  });

  it("without SQLite, an in-memory server warns that it persists nothing, and serves a lock", async () => {
    const temporary = join(folder, "temporary");
    mkdirSync(temporary);
    await using cluster = new TestProcess([process.execPath, command, "dev", "--memory", "--port", "0"], {
      cwd: folder,
      env: { ...process.env, TMPDIR: temporary },
    });
    const [, endpoint] = await cluster.prints(/^ready: (\S+).*\n/m);
    expect(cluster.stdout).toContain("nothing is kept");
    const env = { ...process.env, QUORATE_ENDPOINTS: endpoint };
    const program = `connect(process.env.QUORATE_ENDPOINTS).then(async (quorate) => {
        const lock = await quorate.lock("/locks/a");
        await quorate.put("/a", "1", { fence: lock });
        await lock.release();
        await quorate.close();
      });`;
    writeFileSync(join(folder, "main.mjs"), `import { connect } from "quorate";\n${program}`);
    writeFileSync(join(folder, "main.cjs"), `const { connect } = require("quorate");\n${program}`);
    for (const file of ["main.mjs", "main.cjs"]) await run(process.execPath, [file], { cwd: folder, env });
    const { stdout } = await run(process.execPath, [command, "get", "/a", "--output", "json"], { env });
    expect(JSON.parse(stdout)).toMatchObject({ value: "1", version: 2 });
    expect((await cluster.end("SIGINT")).code).toBe(0);
    const left = [...readdirSync(folder), ...readdirSync(temporary)];
    expect(left.filter((name) => /^\.quorate|^quorate-memory/.test(name))).toEqual([]);
  });
});
