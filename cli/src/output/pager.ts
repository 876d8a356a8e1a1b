import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { drained } from "../files/drained.ts";
import type { Terminal } from "../terminal.ts";

/**
 * Default options of less, unless LESS is set: quit if everything fits the screen, show colours, keep the
 * text on exit.
 */
const LESS = "FRX";

/** A terminal that sends long output through a pager. */
export interface PagedTerminal extends Terminal {
  /**
   * Prints the output if it fits the screen, or waits until the user quits the pager. Call it exactly once,
   * even after an error.
   */
  read(): Promise<void>;
}

/**
 * Wraps the terminal with a pager (`QUORATE_PAGER`, `PAGER`, or less if installed), which starts once the
 * output exceeds one screen. Returns undefined if stdout is not a terminal or no pager is available.
 */
export function pagedTerminal(terminal: Terminal): PagedTerminal | undefined {
  const { env, rows } = terminal;
  const command = pagerIn(env);
  if (rows === undefined || command === undefined) return undefined;
  // Output is buffered as long as it fits on one screen.
  let held: Buffer[] = [];
  let lines = 0;
  let pager: Pager | undefined;
  const enough = new AbortController();
  return {
    ...terminal,
    closed: AbortSignal.any([terminal.closed, enough.signal]),
    out(data) {
      enough.signal.throwIfAborted();
      const bytes = Buffer.from(data);
      if (pager !== undefined) return pager.write(bytes);
      held.push(bytes);
      for (const byte of bytes) if (byte === 0x0a) lines += 1;
      if (lines < rows) return;
      pager = new Pager(command, env, enough);
      pager.write(Buffer.concat(held));
      held = [];
    },
    ready: async () => pager?.ready(enough.signal),
    async read() {
      if (pager === undefined) terminal.out(Buffer.concat(held));
      else await pager.ended();
    },
  };
}

/** A pager process, which receives keyboard input until it exits. */
class Pager {
  readonly #process;
  readonly #ended: Promise<void>;

  /** Aborts `enough` when the user quits the pager, which is not a failure. */
  constructor(command: string, env: Terminal["env"], enough: AbortController) {
    const child = spawn(command, {
      shell: true,
      stdio: ["pipe", "inherit", "inherit"],
      env: { LESS, ...env },
    });
    this.#process = child;
    const quit = (): void => enough.abort(new CommandFailure(exitCode.ok, ""));
    child.stdin?.on("error", quit);
    this.#ended = new Promise((resolve, reject) => {
      child.once("error", reject);
      child.once("close", (code) => {
        process.off("SIGINT", leaveToPager);
        quit();
        if (code === 127) {
          const next = "set QUORATE_PAGER to an installed pager, or to cat for none";
          reject(new CommandFailure(exitCode.output, `the pager "${command}" failed to start: ${next}`));
        } else resolve();
      });
    });
    this.#ended.catch(() => {});
    process.on("SIGINT", leaveToPager);
  }

  write(data: Buffer): void {
    this.#process.stdin?.write(data);
  }

  ready(quit: AbortSignal): Promise<void> {
    return drained(this.#process.stdin, quit);
  }

  async ended(): Promise<void> {
    this.#process.stdin?.end();
    await this.#ended;
  }
}

/** Leave Ctrl-C to the pager: exiting here would orphan it on the terminal. */
function leaveToPager(): void {}

function pagerIn(env: Terminal["env"]): string | undefined {
  const chosen = env.QUORATE_PAGER ?? env.PAGER;
  if (chosen !== undefined) return chosen === "" || chosen === "cat" ? undefined : chosen;
  const folders = (env.PATH ?? "").split(delimiter);
  return folders.some((folder) => existsSync(join(folder, "less"))) ? "less" : undefined;
}
