import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { withGrowingTimeout } from "../eventually.ts";
import { commonJsResults, runAsCommonJs } from "./commonjs.ts";
import { installDependencies } from "./dependencies.ts";
import { pack } from "./quorate-package.ts";
import { typeErrors } from "./type-check.ts";

// Tests the SDK outside the repository, installed as the manual describes.

const run = promisify(execFile);
const root = join(import.meta.dirname, "../..");
/** The manual's instructions for installing the SDK. */
const [, instructions = ""] = readFileSync(join(root, "docs/installation.md"), "utf8").split(
  "### Only the SDK",
);
let folder: string;
let archive: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "quorate-install-"));
  archive = await pack("./dist/sdk", folder);
  const target = join(folder, "node_modules/@quorate/sdk");
  mkdirSync(target, { recursive: true });
  await run("tar", ["-xzf", archive, "-C", target, "--strip-components=1"]);
  installDependencies(["@quorate/sdk"], folder, root);
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** A program that uses classes, values, and a connection that is refused. */
const program = `
  try {
    compare.missing("/a", { recursive: true });
    await connect("127.0.0.1:1", { connectTimeoutMs: Number(process.argv[2]) });
  } catch (error) {
    console.log(error instanceof Unavailable, error.code, /connection refused/.test(error.message));
  }
`;

describe("the SDK in a project of its own", () => {
  it("the manual names the command that packs the SDK, and its archive", () => {
    expect(instructions).toContain("npm pack ./dist/sdk\n");
    expect(instructions).toContain(basename(archive));
  });

  it("the package includes its README, its changelog and the licences", () => {
    const read = (name: string) => readFileSync(join(folder, "node_modules/@quorate/sdk", name), "utf8");
    expect(read("LICENSE")).toContain("Apache License");
    expect(read("index.THIRD-PARTY.txt")).toContain("microdiff");
    expect(read("CHANGELOG.md")).toMatch(/^## \d/m);
    expect(read("README.md")).toMatch(/^# @quorate\/sdk\n/);
  });

  it.each([
    ["import", "main.mjs", `import { compare, connect, Unavailable } from "@quorate/sdk";\n${program}`],
    [
      "require()",
      "main.cjs",
      `const { compare, connect, Unavailable } = require("@quorate/sdk");\n(async () => {${program}})();`,
    ],
  ])("the installed SDK loads with %s", async (_, file, source) => {
    writeFileSync(join(folder, file), source);
    await withGrowingTimeout(async (ms) => {
      const { stdout } = await run(process.execPath, [file, String(ms)], { cwd: folder });
      expect(stdout).toBe("true UNAVAILABLE true\n");
    });
  });

  it("every entry point loads without require(esm)", async () => {
    const { exports } = JSON.parse(
      readFileSync(join(folder, "node_modules/@quorate/sdk", "package.json"), "utf8"),
    );
    const program = Object.keys(exports).map((path) => `require("@quorate/sdk${path.slice(1)}");`);
    // The optional peers come from the checkout.
    const env = { ...process.env, NODE_PATH: join(root, "node_modules") };
    const args = ["--no-experimental-require-module", "-e", program.join("")];
    expect(await run(process.execPath, args, { cwd: folder, env })).toEqual({ stdout: "", stderr: "" });
  });

  it("an ES module can pass its client and locks to CommonJS code", async () => {
    const shared = `import type { Lock, Quorate } from "@quorate/sdk";
      export const write = (quorate: Quorate, fence: Lock) => quorate.put("/a", "1", { fence });`;
    writeFileSync(join(folder, "shared.cts"), shared);
    const source = `import { connect } from "@quorate/sdk";
      import { write } from "./shared.cjs";
      const quorate = await connect("127.0.0.1:7400");
      await write(quorate, await quorate.lock("/l"));`;
    expect(await typeErrors(source, folder, root, "node16")).toBe("");
  });

  it("the SDK works without require(esm), and import gives the same copy", async () => {
    expect(await runAsCommonJs(folder, "@quorate/sdk")).toEqual(commonJsResults);
  });

  it("a test cluster starts with only the SDK installed", async () => {
    writeFileSync(
      join(folder, "cluster.mjs"),
      `import { connect } from "@quorate/sdk";
       import { startCluster } from "@quorate/sdk/testing";
       const cluster = await startCluster();
       const quorate = await connect(cluster.endpoints);
       console.log((await quorate.put("/a", "1")).path);
       await quorate.close();
       await cluster.close();`,
    );
    expect(existsSync(join(folder, "node_modules/better-sqlite3"))).toBe(false);
    const { stdout } = await run(process.execPath, ["cluster.mjs"], { cwd: folder });
    expect(stdout).toBe("/a\n");
  });

  it.each(["node16", "esnext"] as const)(
    "the SDK's declarations compile in strict mode with module %s",
    async (module) => {
      const source = `import { experimental } from "@grpc/grpc-js";
        import { connect, type Entry, type Quorate } from "@quorate/sdk";
        import { registerResolver } from "@quorate/sdk/grpc-resolver";
        export async function main(): Promise<string | undefined> {
          await using quorate: Quorate = await connect("127.0.0.1:7400");
          const entry: Entry | undefined = await quorate.get("/a");
          registerResolver(experimental, quorate);
          // @ts-expect-error: a value is text or bytes
          await quorate.put("/a", 5);
          return entry?.text();
        }`;
      expect(await typeErrors(source, folder, root, module)).toBe("");
    },
  );
});
