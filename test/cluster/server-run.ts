import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { LaunchedProcess, type ProcessEnd } from "#common/launcher/launched-process";
import { type Command, serverCommand } from "#common/launcher/server-command";
import { packageFile } from "#common/package-files";
import { eventually } from "../eventually.ts";

/** The server's executable, run as an operator would. */
export const SERVER = packageFile("dist/server/main.js");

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
  readonly ended: Promise<ProcessEnd>;
  readonly #process: LaunchedProcess;
  #stderr = "";

  constructor(flags: readonly string[], options: ServerRunOptions = {}) {
    const { program = SERVER, env = process.env, limit, detached = false, onStderr } = options;
    const server = serverCommand(program, flags, env);
    const command: Command =
      limit === undefined ? server : ["sh", "-c", `ulimit ${limit}; exec "$@"`, "sh", ...server];
    const onText = (text: string): void => {
      if (logFile !== undefined) appendFileSync(logFile, text);
      if (onStderr === undefined) this.#stderr += text;
      else onStderr(text);
    };
    this.#process = new LaunchedProcess(command, { env, detached, output: { kind: "stderr", onText } });
    const logFile = logFileOf(flags, this.#process.pid);
    this.ended = this.#process.ended;
  }

  /** The PID, or undefined once the process has exited. */
  get pid(): number | undefined {
    return this.#process.pid;
  }

  get stderr(): string {
    return this.#stderr;
  }

  /** Sends a signal to the process if it is still running. */
  signal(signal: NodeJS.Signals): void {
    this.#process.signal(signal);
  }

  /** Waits until the server's log matches. */
  async says(pattern: RegExp): Promise<void> {
    await eventually(() => pattern.test(this.#stderr), `the server to say ${pattern}`);
  }

  /** Sends the signal, if any, and waits until the server exits. */
  async end(signal?: NodeJS.Signals): Promise<ServerEnd> {
    if (signal !== undefined) this.signal(signal);
    const { code, error } = await this.ended;
    if (error !== undefined) throw error;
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
