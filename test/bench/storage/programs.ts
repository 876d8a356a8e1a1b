import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../../cli/cli-run.ts";
import { TestProcess } from "../../test-process.ts";

/**
 * Runs a command and returns its output.
 * @throws Error with the end of its stderr when it fails or is not installed.
 */
export async function run(command: readonly string[]): Promise<string> {
  const env = { ...process.env, QUORATE_CONTEXTS: join(root, "no-contexts.json") };
  const { code, stdout, stderr } = await new TestProcess(command, { env }).end();
  if (code !== 0) throw new Error(stderr.trim().slice(-500) || `${command[0]} failed`);
  return stdout;
}

/** Compiles a C program of this directory into the benchmark's temporary folder, and returns its path. */
export async function compiled(name: "slow-sync" | "evict"): Promise<string> {
  const program = join(tmpdir(), name);
  if (existsSync(program)) return program;
  await run(["cc", "-O1", "-pthread", "-o", program, join(root, "test/bench/storage", `${name}.c`)]).catch(
    (cause: unknown) => {
      throw new Error(`${name}.c needs a C compiler (apt-get install gcc libc6-dev): ${cause}`, { cause });
    },
  );
  return program;
}
