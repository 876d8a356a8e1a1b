import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { compiledGo } from "../drivers/go-client.ts";
import type { SliceResult } from "../load/loop.ts";
import { median } from "../statistics.ts";
import { LineProcess } from "../systems/line-process.ts";
import type { System } from "../systems/system.ts";
import { features, type RecipeName, type Row } from "./rows.ts";
import type { OpenRow, Runner } from "./turns.ts";

const PROGRAM = fileURLToPath(new URL("../load/recipe-program.ts", import.meta.url));
/** A load generator that is silent for this long after the end of its slice is stuck. */
const SILENT_MS_MAX = 120_000;

/**
 * Runs recipes on a cluster, which it owns. One load generator serves all rows, so that its code stays
 * optimized, as in an application that has been running for a while.
 */
export class RecipeRunner implements Runner<RecipeName> {
  readonly client: string;
  readonly #system: System;
  #process: LineProcess | undefined;

  constructor(system: System) {
    this.client = system.name === "etcd" ? "etcd's Go client" : "the SDK";
    this.#system = system;
  }

  async open({ name, clients, data }: Row<RecipeName>): Promise<OpenRow | undefined> {
    const { title, endpoints, sdk } = this.#system;
    const { unit, isRead } = features[name];
    const before = await this.#system.status();
    const leader = endpoints[before.leader] ?? "";
    this.#process ??= new LineProcess(
      this.#system.name === "etcd"
        ? [compiledGo("etcd-recipes", tmpdir(), "etcd-slices"), leader]
        : [process.execPath, PROGRAM, JSON.stringify({ endpoints, leader, sdk })],
      0,
    );
    if ((await this.#request(`open ${name} ${clients} ${data}`)) !== "ready") return undefined;
    let acknowledged = 0;
    return {
      measure: async (ms) => {
        const { elapsedMicros, micros }: SliceResult = JSON.parse(
          await this.#request(`run ${Math.ceil(ms)}`, ms),
        );
        acknowledged += micros.length;
        return (unit === "ms" ? median(micros) : elapsedMicros / micros.length) / 1_000;
      },
      close: async () => {
        const revisions = (await this.#system.status()).revision - before.revision;
        await this.#request("close");
        if (!isRead && revisions < acknowledged) {
          throw new Error(`${title} acknowledged ${acknowledged} operations in ${revisions} revisions`);
        }
      },
    };
  }

  /** After a failure, the next row starts a new load generator. */
  async #request(line: string, expectedMs = 0): Promise<string> {
    const generator = this.#process;
    if (generator === undefined) throw new Error("the load has ended");
    using _stuck = setTimeout(() => generator[Symbol.dispose](), expectedMs + SILENT_MS_MAX);
    try {
      return await generator.request(line);
    } catch (error) {
      this.#process = undefined;
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#process?.[Symbol.dispose]();
    await this.#system[Symbol.asyncDispose]();
  }
}
