import { execFile } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../cli/cli-run.ts";
import { readmeExample } from "../readme/readme-example.ts";
import { TestProcess } from "../test-process.ts";
import type { Runtime } from "./runtimes.ts";

const run = promisify(execFile);

/** The body of the test program, shared by the `import` and `require()` variants. */
const program = `const quorate = await connect(process.env.QUORATE_ENDPOINTS);
const lock = await quorate.lock("/locks/installed");
await quorate.put("/installed", process.version, { fence: lock });
console.log((await quorate.get("/installed")).text());
await lock.release();
await quorate.close();`;

/**
 * Starts a cluster on disk with one `quorate`, runs README's program and a locking program of each module
 * type against it, and reads their writes with another `quorate`.
 */
export function use(
  { env, version }: Runtime,
  { server, command, programs, sdk }: Readonly<Record<"server" | "command" | "programs" | "sdk", string>>,
): Promise<void> {
  return withDevCluster(server, programs, env, async (endpoint) => {
    const here = { cwd: programs, env: { ...env, QUORATE_ENDPOINTS: endpoint } };
    const example = readmeExample(join(root, "README.md"));
    writeFileSync(join(programs, "app.mjs"), example.main.replace('from "quorate"', `from "${sdk}"`));
    const { stdout: output } = await run("node", ["app.mjs"], here);
    if (output.trim() !== example.output.join("\n")) throw new Error(`README's program printed ${output}`);
    writeFileSync(join(programs, "main.mjs"), `import { connect } from "${sdk}";\n${program}`);
    const required = `const { connect } = require("${sdk}");\n(async () => {\n${program}\n})();`;
    writeFileSync(join(programs, "main.cjs"), required);
    const imported = await run("node", ["main.mjs"], here);
    const old = await run("node", ["main.cjs"], here);
    const got = await run(command, ["get", "/installed"], here);
    const answers = [imported, old, got].map(({ stdout }) => stdout.trim());
    if (answers.some((answer) => answer !== version)) throw new Error(`${server} and ${sdk}: got ${answers}`);
  });
}

/** Runs `work` while the command `server` runs a cluster on disk in `folder`. */
export function withDevCluster(
  server: string,
  folder: string,
  env: NodeJS.ProcessEnv,
  work: (endpoint: string) => Promise<void>,
): Promise<void> {
  const args = ["dev", "--port", "0", "--data-dir", mkdtempSync(join(folder, "data-"))];
  return withProgram(server, args, { cwd: folder, env }, /^ready: (\S+)\s/m, work);
}

/** Starts a program, and calls `work` with the address that `ready` finds in its output. Then stops it. */
export async function withProgram(
  file: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv },
  ready: RegExp,
  work: (address: string) => Promise<void>,
): Promise<void> {
  await using program = new TestProcess([file, ...args], options);
  try {
    const [, address = ""] = await program.prints(ready);
    await work(address);
  } finally {
    await program.end("SIGINT");
  }
}
