import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { eventually } from "../../../eventually.ts";
import { TestProcess } from "../../../test-process.ts";
import { must } from "../checks.ts";
import { goEnvironment, source } from "../clients/clients.ts";

/** A Go program that holds a lock with etcd's own client, and keeps running through the cut-over. */
export class LockHolder implements Disposable {
  readonly #process: TestProcess;

  private constructor(program: string, endpoints: readonly string[]) {
    this.#process = new TestProcess([program, endpoints.join(",")], { stdin: "pipe" });
  }

  /** Compiles the program into `dir`, and resolves once it has the lock. */
  static async start(dir: string, endpoints: readonly string[]): Promise<LockHolder> {
    const program = join(dir, "lock-holder");
    await promisify(execFile)("go", ["build", "-o", program, source("go-holder/main.go")], {
      env: goEnvironment(),
    });
    const holder = new LockHolder(program, endpoints);
    await eventually(() => holder.#process.output.includes("holding"), "the Go program to get its lock");
    return holder;
  }

  moveTo(endpoints: readonly string[]): void {
    this.#process.child.stdin?.end(`${endpoints.join(",")}\n`);
  }

  /** @throws Error if the program has lost its lease or lock since the move. */
  async verify(): Promise<undefined> {
    const { code } = await this.#process.ended;
    must(code === 0, this.#process.output.slice(-2_000));
    return undefined;
  }

  [Symbol.dispose](): void {
    this.#process.signal("SIGKILL");
  }
}
