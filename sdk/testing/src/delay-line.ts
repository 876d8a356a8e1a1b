import type { Socket } from "node:net";
// Imported explicitly, because a test may have replaced the globals with fake timers.
import { performance } from "node:perf_hooks";
import { clearTimeout, setTimeout } from "node:timers";

/**
 * The maximum bytes in transit before backpressure applies. Large enough that latency does not limit
 * throughput.
 */
const UNDER_WAY_BYTES_MAX = 64 * 1024 * 1024;

interface Parcel {
  readonly bytes: Buffer;
  readonly dueAt: number;
}

/** Delays the bytes of one direction of a connection, and keeps their order. */
export class DelayLine {
  readonly #to: Socket;
  readonly #onDrained: () => void;
  readonly #underWay: Parcel[] = [];
  #bytes = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `onDrained` is called whenever the buffer drops below its limit or becomes empty. */
  constructor(to: Socket, onDrained: () => void) {
    this.#to = to;
    this.#onDrained = onDrained;
    to.on("drain", onDrained);
    to.on("close", () => this.#drop());
  }

  /** Whether every byte has arrived. */
  get isEmpty(): boolean {
    return this.#underWay.length === 0;
  }

  /**
   * Queues bytes for in-order delivery after `latencyMs`. Returns false if the buffer is full and the sender
   * must wait.
   */
  send(bytes: Buffer, latencyMs: number): boolean {
    if (this.#to.destroyed) return true;
    if (latencyMs === 0 && this.isEmpty) return this.#to.write(bytes);
    this.#underWay.push({ bytes, dueAt: performance.now() + latencyMs });
    this.#bytes += bytes.length;
    this.#schedule();
    return this.#bytes < UNDER_WAY_BYTES_MAX;
  }

  #schedule(): void {
    const [next] = this.#underWay;
    if (next === undefined || this.#timer !== undefined) return;
    this.#timer = setTimeout(() => this.#deliver(), Math.max(0, next.dueAt - performance.now()));
  }

  #deliver(): void {
    this.#timer = undefined;
    const now = performance.now();
    for (let [next] = this.#underWay; next !== undefined && next.dueAt <= now; [next] = this.#underWay) {
      this.#underWay.shift();
      this.#bytes -= next.bytes.length;
      this.#to.write(next.bytes);
    }
    this.#schedule();
    if (!this.#to.writableNeedDrain) this.#onDrained();
  }

  #drop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#underWay.length = 0;
    this.#bytes = 0;
  }
}
