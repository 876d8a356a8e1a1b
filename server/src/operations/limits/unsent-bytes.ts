import { bounds } from "../../bounds.ts";
import { operationBounds } from "../bounds.ts";

/**
 * The replies that a node's streams have queued for their clients. While the total is too large, each stream
 * may queue only one reply of any size, so that only the clients that do not read have to wait.
 */
export class UnsentBytes {
  #total = 0;

  /** The bytes of unsent replies at which a stream is blocked now. */
  get streamMax(): number {
    return this.#total < operationBounds.streamsUnsentBytesMax
      ? bounds.streamUnsentBytesMax
      : operationBounds.streamUnsentBytesMin;
  }

  /** The bytes from which a reply must not have its own copy of its events now. */
  get sharedMin(): number {
    return this.#total < operationBounds.streamsUnsentBytesMax
      ? bounds.sharedReplyBytesMin
      : bounds.sharedReplyBusyBytesMin;
  }

  /** Counts queued bytes. A negative number releases them. */
  add(bytes: number): void {
    this.#total += bytes;
  }
}
