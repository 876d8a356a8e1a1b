import { spend } from "../world/cpu.js";
import type { Process } from "../world/process.js";
import { currentProcess, currentWorld } from "../world/world.js";

/**
 * The nodes' capacity for the handshakes of SDK clients. A node does one at a time, in order of arrival. It
 * also pays for those whose caller has left, so a client cannot rely on a node to skip them.
 */
export class Handshakes {
  readonly #costMs: number;
  /** For each node, what completes its handshakes. It is working on the first. */
  readonly #queues = new WeakMap<Process, (() => void)[]>();
  begun = 0;

  constructor(costMs: number) {
    this.#costMs = costMs;
  }

  /** Queues a handshake in the current process. */
  add(done: () => void): void {
    const node = currentProcess();
    const queue = this.#queues.get(node) ?? [];
    this.#queues.set(node, queue);
    this.begun += 1;
    const work = (): void => {
      spend("handshake");
      currentWorld().after(this.#costMs, node, "handshake", () => {
        queue.shift()?.();
        if (queue.length > 0) work();
      });
    };
    if (queue.push(done) === 1) work();
  }
}
