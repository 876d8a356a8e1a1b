import { type ChildProcess, spawn } from "node:child_process";
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { nodeFlags } from "@quorate/common/node-flags";
import { eventually } from "../eventually.js";

/** The server's executable, run as an operator would. */
export const SERVER = fileURLToPath(import.meta.resolve("@quorate/server/main"));

/** Preloaded into a server that must not outlive the process that started it. */
const FOLLOW_PARENT = join(SERVER, "../../../cli/bundle/follow-parent.js");

/** Options for starting a server. */
export interface ServerRunOptions {
  /** The server program. Default: the shipped bundle. */
  readonly program?: string;
  /** The server's complete environment. Default: that of this process. */
  readonly env?: NodeJS.ProcessEnv;
  /** A resource limit, as arguments for the shell's `ulimit`. */
  readonly limit?: string | undefined;
  /** Gives the server its own process group, so that resuming the tests does not resume it. */
  readonly detached?: boolean | undefined;
  /** Receives the server's stderr, which is then not buffered. */
  readonly onStderr?: (text: string) => void;
}

/** The result of a server process that has exited. */
export interface ServerEnd {
  readonly code: number | null;
  /** The output on stderr that is not part of the log. */
  readonly stderr: string;
  /** The server's log, as JSON lines. */
  readonly log: string;
}

/** A server process that exits when the current process does. */
export class ServerRun implements AsyncDisposable {
  /** Resolves when the process has ended, and all of its stderr was read. */
  readonly ended: Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>;
  readonly #child: ChildProcess;
  #hasEnded = false;
  #stderr = "";

  constructor(flags: readonly string[], options: ServerRunOptions = {}) {
    const { program = SERVER, env, limit, detached = false, onStderr } = options;
    const node = [process.execPath, ...nodeFlags(env ?? process.env)];
    const command = [...node, "--require", FOLLOW_PARENT, program, ...flags];
    const [file = "", ...args] =
      limit === undefined ? command : ["sh", "-c", `ulimit ${limit}; exec "$@"`, "sh", ...command];
    // The server's stdin is a pipe that closes when this process exits for any reason.
    this.#child = spawn(file, args, { stdio: ["pipe", "ignore", "pipe"], env, detached });
    const logFile = logFileOf(flags, this.#child.pid);
    this.#child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      if (logFile !== undefined) appendFileSync(logFile, text);
      if (onStderr === undefined) this.#stderr += text;
      else onStderr(text);
    });
    this.ended = new Promise((resolve) => {
      this.#child.once("close", (code, signal) => {
        this.#hasEnded = true;
        resolve({ code, signal });
      });
    });
  }

  /** The PID, or undefined once the process has exited. */
  get pid(): number | undefined {
    return this.#hasEnded ? undefined : this.#child.pid;
  }

  get stderr(): string {
    return this.#stderr;
  }

  /** Sends a signal to the process if it is still running. */
  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Waits until the server's log matches. */
  async says(pattern: RegExp): Promise<void> {
    await eventually(() => pattern.test(this.#stderr), `the server to say ${pattern}`);
  }

  /** Sends the signal, if any, and waits until the server exits. */
  async end(signal?: NodeJS.Signals): Promise<ServerEnd> {
    if (signal !== undefined) this.signal(signal);
    const { code } = await this.ended;
    const [logged, said] = [true, false].map((isLog) =>
      this.#stderr.split(/(?<=\n)/).filter((line) => line.startsWith("{") === isLog),
    );
    return { code, stderr: said?.join("") ?? "", log: logged?.join("") ?? "" };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
  }
}

/** Returns the file for a copy of a server's log, which a failed test keeps. Undefined outside tests. */
function logFileOf(flags: readonly string[], pid: number | undefined): string | undefined {
  const folder = process.env.TEST_NODE_LOGS;
  if (folder === undefined) return undefined;
  mkdirSync(folder, { recursive: true });
  const name = /--name[ =](\w{1,30})/.exec(flags.join(" "))?.[1] ?? "server";
  return join(folder, `${name}-${pid}.log`);
}

/** Runs a server that is expected to exit on its own, and returns its exit code and output. */
export async function runServer(
  flags: readonly string[],
  env: NodeJS.ProcessEnv = {},
  limit?: string,
): Promise<ServerEnd> {
  await using server = new ServerRun(flags, { env: { ...process.env, ...env }, limit });
  return await server.end();
}

/**
 * Returns `flags` with some values replaced. Replacements are keyed by flag name, without the leading dashes.
 */
export function withFlags(flags: readonly string[], changed: Readonly<Record<string, string>>): string[] {
  const kept = flags.filter((flag, i) => {
    const name = flag.startsWith("--") ? flag : flags[i - 1];
    return changed[(name ?? "").slice(2)] === undefined;
  });
  return [...kept, ...Object.entries(changed).flatMap(([name, value]) => [`--${name}`, value])];
}
