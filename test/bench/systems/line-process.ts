import { TestProcess } from "../../test-process.ts";

/** Maximum lifetime of a load generator. It exceeds the duration of any case or trial. */
export const LIFE_MS_MAX = 600_000;

/** A load generator process controlled through a line-based protocol. */
export class LineProcess implements Disposable {
  readonly #process: TestProcess;
  readonly #lines: AsyncIterator<string>;

  /** The process is ended after `lifeMs`, or never if that is 0. */
  constructor(command: readonly string[], lifeMs = LIFE_MS_MAX) {
    this.#process = new TestProcess(command, {
      stdin: "pipe",
      stdout: "pipe",
      stderr: "inherit",
      timeout: lifeMs,
    });
    this.#lines = this.#process.lines()[Symbol.asyncIterator]();
  }

  get pid(): number {
    return this.#process.pid;
  }

  async line(): Promise<string> {
    const { done, value } = await this.#lines.next();
    if (done) throw new Error(`the load ended early: ${this.#process.child.spawnargs.join(" ")}`);
    return value;
  }

  request(line: string): Promise<string> {
    this.#process.child.stdin?.write(`${line}\n`);
    return this.line();
  }

  /** Closes the process's stdin and waits for it to exit. */
  async finish(): Promise<void> {
    this.#process.child.stdin?.end();
    while (!(await this.#lines.next()).done);
  }

  [Symbol.dispose](): void {
    this.#process.signal("SIGKILL");
  }
}
