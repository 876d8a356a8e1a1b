import { type ChildProcessByStdio, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as Authority from "../../cli/src/commands/cert/authority.ts";
import type { runCli } from "../../cli/src/program.ts";
import type { memoryTerminal } from "../../cli/test-support/memory-terminal.ts";
import { commandTimeoutsFor } from "../cluster/long-timeouts.ts";
import { eventually } from "../eventually.ts";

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
export interface CliEnd {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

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
export class CliProcess implements AsyncDisposable {
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #closed: Promise<void>;
  readonly #chunks: Buffer[] = [];
  #stdout = "";
  #stderr = "";

  /** `stdin` replaces `options.input`, for input that depends on the command's progress. */
  constructor(args: readonly string[], options: CliOptions = {}, stdin?: Readable) {
    this.#child = spawn(process.execPath, [CLI, ...args], {
      stdio: ["pipe", "pipe", "pipe"],
      env: environmentOf(options),
      detached: options.detached ?? false,
    });
    // A command that ignores stdin may exit before the input is written.
    this.#child.stdin.on("error", () => undefined);
    if (stdin === undefined) this.#child.stdin.end(options.input ?? "");
    else stdin.pipe(this.#child.stdin);
    this.#child.stdout.on("data", (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#stdout += chunk.toString("utf8");
    });
    this.#child.stderr.on("data", (chunk: Buffer) => {
      this.#stderr += chunk.toString("utf8");
    });
    this.#closed = new Promise((resolve) => this.#child.once("close", () => resolve()));
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get stdout(): string {
    return this.#stdout;
  }

  get stderr(): string {
    return this.#stderr;
  }

  /** Stdout as bytes, for binary output. */
  get bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  /** Waits until stdout matches. */
  async prints(pattern: RegExp): Promise<void> {
    await this.#waitFor(() => pattern.test(this.#stdout), `stdout to have ${pattern}`);
  }

  /** Waits until stderr matches. */
  async complains(pattern: RegExp): Promise<void> {
    await this.#waitFor(() => pattern.test(this.#stderr), `stderr to have ${pattern}`);
  }

  async #waitFor(holds: () => boolean, what: string): Promise<void> {
    await eventually(holds, () => `${what}; stdout: ${this.#stdout}; stderr: ${this.#stderr}`);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  async end(): Promise<CliEnd> {
    await this.#closed;
    return { code: this.#child.exitCode, stdout: this.#stdout, stderr: this.#stderr };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) this.#child.kill("SIGKILL");
    await this.#closed;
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
