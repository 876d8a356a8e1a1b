import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as Authority from "../../cli/src/commands/cert/authority.ts";
import type { runCli } from "../../cli/src/program.ts";
import type { memoryTerminal } from "../../cli/test-support/memory-terminal.ts";
import { commandTimeoutsFor } from "../cluster/long-timeouts.ts";
import { type ProcessResult, TestProcess } from "../test-process.ts";

/** The repository root. */
export const root = fileURLToPath(new URL("../../", import.meta.url));

/** The `quorate` binary, as npm links it. */
export const CLI = join(root, "dist/cli/main.js");

/** Installs a `quorate` executable in a folder, for use on PATH. */
export function installCommand(folder: string): void {
  const script = `#!/bin/sh\nexec "${process.execPath}" "${CLI}" "$@"\n`;
  writeFileSync(join(folder, "quorate"), script, { mode: 0o755 });
}

/** The result of a finished command. */
export type CliEnd = ProcessResult;

/** Options for running a command. */
export interface CliOptions {
  readonly endpoints?: readonly string[];
  /** Data for stdin. Empty by default. */
  readonly input?: string | Uint8Array;
  readonly env?: NodeJS.ProcessEnv;
  /** Gives a child process its own process group, so that resuming the tests does not resume it. */
  readonly detached?: boolean;
}

function environmentOf({ endpoints, env }: CliOptions): NodeJS.ProcessEnv {
  return {
    ...process.env,
    // Isolates the tests from any contexts configured on this machine.
    QUORATE_CONTEXTS: join(root, "no-contexts.json"),
    ...(endpoints === undefined
      ? {}
      : { QUORATE_ENDPOINTS: endpoints.join(","), ...commandTimeoutsFor(endpoints) }),
    ...env,
  };
}

/** A running `quorate` child process, which is killed on disposal. */
export class CliProcess extends TestProcess {
  readonly #chunks: Buffer[] = [];

  /** `stdin` replaces `options.input`, for input that depends on the command's progress. */
  constructor(args: readonly string[], options: CliOptions = {}, stdin?: Readable) {
    const { detached = false, input = "" } = options;
    super([process.execPath, CLI, ...args], { stdin: "pipe", env: environmentOf(options), detached });
    if (stdin === undefined) this.child.stdin?.end(input);
    else if (this.child.stdin !== null) stdin.pipe(this.child.stdin);
    this.child.stdout?.on("data", (chunk: Buffer) => this.#chunks.push(chunk));
  }

  /** Stdout as bytes, for binary output. */
  get bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  /** Also waits for the command's job, which shares its pipes. */
  override async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
  }
}

/** Commands that use the process's standard streams directly, or pass them to a child process. */
const ownStreams = new Set(["dev", "edit", "server", "shell"]);

/**
 * Runs one `quorate` command to completion. It runs in-process, at a tenth of the cost, unless it may spawn a
 * program, which would inherit the test's output.
 */
export async function cli(args: readonly string[], options: CliOptions = {}): Promise<CliEnd> {
  if (args.includes("--") || ownStreams.has(args[0] ?? "")) return await cliProcess(args, options);
  const program = await commandLine();
  const terminal = program.memoryTerminal(environmentOf(options), options.input);
  const code = await program.runCli(args, terminal);
  return { code, stdout: terminal.stdout(), stderr: terminal.stderr() };
}

/** Runs a `quorate` command to completion in a child process. */
export async function cliProcess(args: readonly string[], options: CliOptions = {}): Promise<CliEnd> {
  await using running = new CliProcess(args, options);
  return await running.end();
}

/**
 * Lazily loads the command line of the given checkout, and the in-memory terminal of the current checkout.
 * Loading them is slow.
 */
export async function commandLine(
  checkout = root,
): Promise<{ runCli: typeof runCli; memoryTerminal: typeof memoryTerminal }> {
  const load = (...path: string[]) => import(pathToFileURL(join(...path)).href);
  const program = await load(checkout, "cli/src/program.ts");
  const support = await load(root, "cli/test-support/memory-terminal.ts");
  return { runCli: program.runCli, memoryTerminal: support.memoryTerminal };
}

/** Loads the code behind `quorate cert`, which can also issue a certificate that has expired. */
export function certificateIssuer(): Promise<typeof Authority> {
  return import("../../cli/src/commands/cert/authority.ts");
}

/** Whether a process with that id exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
