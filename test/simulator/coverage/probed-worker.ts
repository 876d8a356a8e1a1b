import { once } from "node:events";
import { join } from "node:path";
import { MessageChannel, type MessagePort, type ResourceLimits, Worker } from "node:worker_threads";
import { root } from "../build/bundle.js";
import type { Probed, RanFunctions } from "./probe.js";

/** The compiled file, since a thread cannot load TypeScript. */
const probe = join(root, "test", "dist", "simulator", "coverage", "probe.js");

/**
 * A worker thread that runs a bundle and collects coverage. `detailed` enables line coverage, which is
 * slower.
 */
export class ProbedWorker extends Worker {
  readonly #port: MessagePort;

  constructor(bundle: string, detailed: boolean, resourceLimits: ResourceLimits = {}) {
    const { port1, port2 } = new MessageChannel();
    const workerData: Probed = { bundle, detailed, port: port2 };
    super(probe, { resourceLimits, workerData, transferList: [port2] });
    this.#port = port1;
  }

  /** Returns the coverage since the thread started. Call it only once. */
  async ran(): Promise<RanFunctions> {
    const answered = once(this.#port, "message");
    this.#port.postMessage("ran");
    const [functions] = (await answered) as [RanFunctions];
    this.#port.close();
    return functions;
  }
}
