import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

/** Runs an example program the way a user would. */
export class ExampleProcess implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  output = "";
  #errors = "";

  constructor(file: string, args: readonly string[]) {
    this.#child = spawn(process.execPath, [file, ...args], { stdio: ["ignore", "pipe", "pipe"] });
    this.#child.stdout?.on("data", (data) => {
      this.output += data;
    });
    this.#child.stderr?.on("data", (data) => {
      this.#errors += data;
    });
    this.#closed = once(this.#child, "close");
  }

  /** Signals the process and resolves to its exit status. */
  async end(signal: NodeJS.Signals): Promise<{ readonly code: number | null; readonly errors: string }> {
    this.#child.kill(signal);
    await this.#closed;
    return { code: this.#child.exitCode, errors: this.#errors };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) await this.end("SIGKILL");
  }
}
