import { bounds } from "../bounds.ts";
import type { Delivered } from "./watch-event.ts";

/** Approximate size of an event in bytes, excluding its values. */
const OVERHEAD_BYTES = 256;

/** The fields that contribute to an event's size: the new and the previous value. */
interface Valued {
  readonly entry?: { readonly value: Uint8Array } | undefined;
  readonly previous?: { readonly value: Uint8Array } | undefined;
}

/** Estimates the size of an event in bytes. */
export function eventBytes({ entry, previous }: Valued): number {
  return OVERHEAD_BYTES + (entry?.value.length ?? 0) + (previous?.value.length ?? 0);
}

/** A FIFO buffer of a watch's unconsumed events. The producer must respect its limits. */
export class DeliveryBuffer {
  #events: Delivered[] = [];
  #head = 0;
  #bytes = 0;

  /** The next item; undefined if the buffer is empty. */
  get next(): Delivered | undefined {
    return this.#events[this.#head];
  }

  /** The most recently added item; undefined if the buffer is empty. */
  get last(): Delivered | undefined {
    return this.#events.at(-1);
  }

  /** Whether the buffer has reached its limit. */
  get isFull(): boolean {
    return this.#size >= bounds.watchBufferEventsMax || this.#bytes >= bounds.watchBufferBytesMax;
  }

  get isHalfEmpty(): boolean {
    return this.#size <= bounds.watchBufferEventsMax / 2 && this.#bytes <= bounds.watchBufferBytesMax / 2;
  }

  get #size(): number {
    return this.#events.length - this.#head;
  }

  push(event: Delivered): void {
    this.#events.push(event);
    this.#bytes += bytesOf(event);
  }

  /** Replaces the progress notification at the end of the buffer. */
  replaceLast(mark: Delivered): void {
    this.#events[this.#events.length - 1] = mark;
  }

  /** Removes and returns the next item. */
  take(): Delivered | undefined {
    const event = this.next;
    if (event === undefined) return undefined;
    this.#head += 1;
    this.#bytes -= bytesOf(event);
    if (this.#head === this.#events.length) this.clear();
    else if (this.#head >= 1_024) {
      this.#events = this.#events.slice(this.#head);
      this.#head = 0;
    }
    return event;
  }

  clear(): void {
    this.#events = [];
    this.#head = 0;
    this.#bytes = 0;
  }
}

function bytesOf(event: Delivered): number {
  return event.kind === "progress" ? OVERHEAD_BYTES : eventBytes(event);
}
