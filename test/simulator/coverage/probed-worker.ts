import { once } from "node:events";
import { MessageChannel, type MessagePort, type ResourceLimits, Worker } from "node:worker_threads";
import type { Probed, RanFunctions } from "./probe.ts";

const probe = new URL("./probe.ts", import.meta.url);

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
