import { fileURLToPath } from "node:url";
import { TestProcess } from "../test-process.ts";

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
  readonly #process: TestProcess;

  /** `told` is called with each report from the program. */
  constructor(file: string, name: string, args: readonly string[], told: (report: Report) => void) {
    this.name = name;
    const command = [
      process.execPath,
      ...process.execArgv,
      fileURLToPath(new URL(file, import.meta.url)),
      ...args,
    ];
    this.#process = new TestProcess(command, { stdout: "ignore", stderr: "pipe", ipc: true });
    this.#process.child.on("message", (report: Report) => told(report));
    let said = "";
    this.#process.child.stderr?.on("data", (data) => {
      said = `${said}${data}`.slice(-STDERR_MAX);
    });
    this.ended = this.#process.ended.then(({ code, signal }) => ({ code: code ?? signal, said }));
  }

  /** The program's PID, or undefined once it has exited. */
  get pid(): number | undefined {
    return this.#process.isRunning ? this.#process.pid : undefined;
  }

  signal(signal: NodeJS.Signals): void {
    this.#process.signal(signal);
  }
}
