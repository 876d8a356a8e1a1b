import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

/** Maximum number of characters kept of a program's stderr. */
const STDERR_MAX = 10_000;

/** The result of a program that has exited. */
export interface ProgramEnd {
  readonly code: number | string | null;
  /** The tail of the program's stderr. */
  readonly said: string;
}

/** An application running as a child process, which exits when this process does. */
export class UserProgram<Report extends object> {
  readonly name: string;
  readonly ended: Promise<ProgramEnd>;
  readonly #process: ChildProcess;

  /** `told` is called with each report from the program. */
  constructor(file: string, name: string, args: readonly string[], told: (report: Report) => void) {
    this.name = name;
    this.#process = fork(fileURLToPath(new URL(file, import.meta.url)), args, {
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    this.#process.on("message", (report: Report) => told(report));
    let said = "";
    this.#process.stderr?.on("data", (data) => {
      said = `${said}${data}`.slice(-STDERR_MAX);
    });
    this.ended = once(this.#process, "close").then(([code, signal]) => ({ code: code ?? signal, said }));
  }

  /** The program's PID, or undefined once it has exited. */
  get pid(): number | undefined {
    const { exitCode, signalCode, pid } = this.#process;
    return exitCode === null && signalCode === null ? pid : undefined;
  }

  signal(signal: NodeJS.Signals): void {
    this.#process.kill(signal);
  }
}
