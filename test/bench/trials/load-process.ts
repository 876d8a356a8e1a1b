import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { create } from "@bufbuild/protobuf";
import { GetRequestSchema, grpcServiceDefinition, KVService } from "@quorate/proto";
import type { LoadCommand } from "../drivers/driver.js";
import { h2load } from "../drivers/h2load.js";
import { keyAt } from "../load/scenario.js";
import { spawnFollower } from "../systems/follower.js";

/** Milliseconds after which a load is killed: longer than any trial. */
const LIFE_MS_MAX = 240_000;

/** A process that puts load on a cluster during a trial. */
export class LoadProcess implements Disposable {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  private constructor(command: LoadCommand["command"]) {
    this.#child = spawnFollower(command, { stdio: ["pipe", "pipe", "inherit"], timeout: LIFE_MS_MAX });
    if (this.#child.stdout === null) throw new Error("the load has no output");
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
  }

  /** Starts a program of `load/`. */
  static start(
    name: "sessions" | "fleet" | "flood",
    size: number,
    endpoints: readonly string[],
  ): LoadProcess {
    const program = fileURLToPath(new URL(`../load/${name}.js`, import.meta.url));
    return new LoadProcess([process.execPath, program, String(size), endpoints.join(",")]);
  }

  /** Keeps a node busy with `size` unary gets in flight. Resolves after a warm-up. */
  static async gets(endpoint: string, size: number): Promise<LoadProcess> {
    const dir = mkdtempSync(join(tmpdir(), "gets-"));
    const way = h2load(grpcServiceDefinition(KVService).get, create(GetRequestSchema, { path: keyAt(0) }));
    const extent = { scenario: "get", size, warmUpMs: 2_000, measuredMs: LIFE_MS_MAX, dir } as const;
    const { command, begins } = way.load({ ...extent, endpoints: [endpoint], leader: endpoint });
    const load = new LoadProcess(command);
    load.#child.once("close", () => rmSync(dir, { recursive: true, force: true }));
    while (!(await load.#line()).includes(begins));
    return load;
  }

  /** The numbers in its next line of output. */
  async numbers(): Promise<number[]> {
    return (await this.#line()).split(" ").map(Number);
  }

  /** Sends a line, and returns the numbers of the response. */
  prompt(): Promise<number[]> {
    this.#child.stdin?.write("\n");
    return this.numbers();
  }

  async #line(): Promise<string> {
    const { done, value } = await this.#lines.next();
    if (done) throw new Error(`the load ended early: ${this.#child.spawnargs.join(" ")}`);
    return value;
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
  }
}
