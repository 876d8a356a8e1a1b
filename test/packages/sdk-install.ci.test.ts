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
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { withGrowingTimeout } from "../eventually.ts";
import { commonJsResults, runAsCommonJs } from "./commonjs.ts";
import { installDependencies } from "./dependencies.ts";
import { typeErrors } from "./type-check.ts";

// Tests the SDK and the testing package outside the repository, installed as the manual describes.

const run = promisify(execFile);
const root = join(import.meta.dirname, "../..");
/** The manual's instructions for installing the SDK. */
const [, instructions = ""] = readFileSync(join(root, "docs/installation.md"), "utf8").split(
  "### Only the SDK",
);
const documented = (/^npm pack (.+)$/m.exec(instructions)?.[1] ?? "").split(" ");
let folder: string;
/** The archives that the documented command creates. */
let made: readonly string[];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "quorate-install-"));
  const packed = join(folder, "packed");
  mkdirSync(packed);
  const pack = (args: readonly string[]) =>
    run("npm", ["pack", ...args, "--pack-destination", packed], { cwd: root });
  await pack(documented);
  made = readdirSync(packed);
  await pack(["--workspace", "@quorate/testing"]);
  for (const name of ["proto", "sdk", "testing"]) {
    const target = join(folder, "node_modules/@quorate", name);
    mkdirSync(target, { recursive: true });
    const file = readdirSync(packed).find((each) => each.startsWith(`quorate-${name}-`)) ?? "";
    await run("tar", ["-xzf", join(packed, file), "-C", target, "--strip-components=1"]);
  }
  installDependencies(["@quorate/proto", "@quorate/sdk", "@quorate/testing"], folder, root);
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
  it("the documented command packs the SDK as two archives with the documented names", () => {
    const installed = /^npm install (.+\.tgz)$/m
      .exec(instructions)?.[1]
      ?.split(" ")
      .map((path) => basename(path));
    expect([...made].sort()).toEqual(installed);
  });

  it.each(["proto", "sdk", "testing"])("the package includes its licence and README: %s", (name) => {
    const at = join(folder, "node_modules/@quorate", name);
    expect(readFileSync(join(at, "LICENSE"), "utf8")).toContain("Apache License");
    expect(readFileSync(join(at, "CHANGELOG.md"), "utf8")).toMatch(/^## \d/m);
    expect(readFileSync(join(at, "README.md"), "utf8")).toMatch(new RegExp(`^# @quorate/${name}\n\n.+`));
  });

  it("the SDK leaves out the compiler's output, which no application loads", () => {
    expect(readdirSync(join(folder, "node_modules/@quorate/sdk"))).not.toContain("dist");
  });

  it("the SDK's README uses its own package name", () => {
    for (const name of ["sdk", "testing"]) {
      const text = readFileSync(join(folder, "node_modules/@quorate", name, "README.md"), "utf8");
      const imported = [...text.matchAll(/ from "([^"]*quorate[^"]*)"/g)].map(([, from]) => from);
      expect(imported).toEqual(name === "sdk" ? ["@quorate/sdk"] : ["@quorate/sdk", "@quorate/testing"]);
    }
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

  it.each(["sdk", "testing"])("every entry point of @quorate/%s loads without require(esm)", async (name) => {
    const { exports } = JSON.parse(
      readFileSync(join(folder, "node_modules/@quorate", name, "package.json"), "utf8"),
    );
    const program = Object.keys(exports).map((path) => `require("@quorate/${name}${path.slice(1)}");`);
    // The optional peers come from the checkout.
    const env = { ...process.env, NODE_PATH: join(root, "node_modules") };
    const args = ["--no-experimental-require-module", "-e", program.join("")];
    expect(await run(process.execPath, args, { cwd: folder, env })).toEqual({ stdout: "", stderr: "" });
  });

  it("require() loads the file that a tracer without require(esm) deploys", async () => {
    const resolved = async (...flags: string[]): Promise<string> =>
      (await run(process.execPath, [...flags, "-p", 'require.resolve("@quorate/sdk")'], { cwd: folder }))
        .stdout;
    expect(await resolved()).toBe(await resolved("--no-experimental-require-module"));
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

  it("the CommonJS build works without require(esm), and its errors match those of the ES modules", async () => {
    expect(await runAsCommonJs(folder, "@quorate/sdk", "@quorate/testing")).toEqual(commonJsResults);
  });

  it("the testing package starts a cluster with only the SDK installed", async () => {
    writeFileSync(
      join(folder, "cluster.mjs"),
      `import { connect } from "@quorate/sdk";
       import { startCluster } from "@quorate/testing";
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
