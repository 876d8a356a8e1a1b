import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import { spawnFollower } from "./follower.ts";

/** Maximum lifetime of a load generator. It exceeds the duration of any case or trial. */
export const LIFE_MS_MAX = 600_000;

/** A load generator process controlled through a line-based protocol. */
export class LineProcess implements Disposable {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  /** The process is ended after `lifeMs`, or never if that is 0. */
  constructor(command: readonly string[], lifeMs = LIFE_MS_MAX) {
    this.#child = spawnFollower(command, { stdio: ["pipe", "pipe", "inherit"], timeout: lifeMs });
    if (this.#child.stdout === null) throw new Error("the load has no output");
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    // Ignore write errors: `line` reports it if the process has exited.
    this.#child.stdin?.on("error", () => undefined);
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  async line(): Promise<string> {
    const { done, value } = await this.#lines.next();
    if (done) throw new Error(`the load ended early: ${this.#child.spawnargs.join(" ")}`);
    return value;
  }

  request(line: string): Promise<string> {
    this.#child.stdin?.write(`${line}\n`);
    return this.line();
  }

  /** Closes the process's stdin and waits for it to exit. */
  async finish(): Promise<void> {
    this.#child.stdin?.end();
    while (!(await this.#lines.next()).done);
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
  }
}
