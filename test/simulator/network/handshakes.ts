import { spend } from "../world/cpu.ts";
import type { Process } from "../world/process.ts";
import { currentProcess, currentWorld } from "../world/world.ts";

interface Caller {
  readonly hasLeft: () => boolean;
  readonly done: () => void;
}

/** The callers that wait for one node. */
interface Queue {
  callers: Caller[];
  isWorking: boolean;
  /** Whether the newest callers go first, because the oldest has given up. */
  isReversed: boolean;
}

/**
 * The nodes' capacity for the handshakes of SDK clients. A node does one at a time, in order of arrival.
 *
 * A node with limited CPU time skips the callers that have left, as `server/src/ports/handshake-queue.ts`
 * does. Any other pays for them too, so that a client cannot rely on that.
 */
export class Handshakes {
  readonly #costMs: number;
  readonly #queues = new WeakMap<Process, Queue>();
  begun = 0;

  constructor(costMs: number) {
    this.#costMs = costMs;
  }

  /** Queues a handshake in the current process. */
  add(caller: Caller): void {
    const node = currentProcess();
    const queue = this.#queues.get(node) ?? { callers: [], isWorking: false, isReversed: false };
    this.#queues.set(node, queue);
    this.begun += 1;
    queue.callers.push(caller);
    if (!queue.isWorking) this.#work(node, queue);
  }

  #work(node: Process, queue: Queue): void {
    if (node.cores < Number.POSITIVE_INFINITY) {
      queue.isReversed ||= queue.callers[0]?.hasLeft() === true;
      queue.callers = queue.callers.filter(({ hasLeft }) => !hasLeft());
    }
    const caller = queue.isReversed ? queue.callers.pop() : queue.callers.shift();
    queue.isWorking = caller !== undefined;
    if (caller === undefined) {
      queue.isReversed = false;
      return;
    }
    spend("handshake");
    currentWorld().after(this.#costMs, node, "handshake", () => {
      caller.done();
      this.#work(node, queue);
    });
  }
}
