import { type ChildProcess, execFile } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import { spawnFollower } from "../../../bench/systems/follower.ts";
import { eventually } from "../../../eventually.ts";
import { must } from "../checks.ts";
import { goEnvironment, source } from "../clients/clients.ts";

/** A Go program that holds a lock with etcd's own client, and keeps running through the cut-over. */
export class LockHolder implements Disposable {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #output = "";

  private constructor(program: string, endpoints: readonly string[]) {
    this.#child = spawnFollower([program, endpoints.join(",")], { stdio: "pipe" });
    this.#closed = once(this.#child, "close");
    // If the program has panicked, `verify` reports that.
    this.#child.stdin?.on("error", () => undefined);
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on("data", (text: Buffer) => {
        this.#output += text.toString();
      });
    }
  }

  /** Compiles the program into `dir`, and resolves once it has the lock. */
  static async start(dir: string, endpoints: readonly string[]): Promise<LockHolder> {
    const program = join(dir, "lock-holder");
    await promisify(execFile)("go", ["build", "-o", program, source("go-holder/main.go")], {
      env: goEnvironment(),
    });
    const holder = new LockHolder(program, endpoints);
    await eventually(() => holder.#output.includes("holding"), "the Go program to get its lock");
    return holder;
  }

  moveTo(endpoints: readonly string[]): void {
    this.#child.stdin?.end(`${endpoints.join(",")}\n`);
  }

  /** @throws Error if the program has lost its lease or lock since the move. */
  async verify(): Promise<undefined> {
    await this.#closed;
    must(this.#child.exitCode === 0, this.#output.slice(-2_000));
    return undefined;
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
  }
}
