import { getHeapStatistics } from "node:v8";
import { bounds } from "../../bounds.ts";
import { operationBounds } from "../bounds.ts";
import { ResponseMemory } from "./response-memory.ts";
import { UnsentBytes } from "./unsent-bytes.ts";

/** A node's budgets for the responses that clients have yet to read. */
export class UnreadResponses {
  /** Responses of at most a page or a value, on sessions and unary calls. */
  readonly paged = new ResponseMemory(
    Math.min(bounds.unreadBytesMax, Math.floor(bounds.unreadHeapShare * getHeapStatistics().heap_size_limit)),
  );
  /** Responses of up to `operationBounds.unreadMediumBytes` that do not fit in `paged`. */
  readonly spare = new ResponseMemory(Math.floor(operationBounds.unreadSpareShare * this.paged.bytesMax));
  /** Separate accounting for large responses. */
  readonly large = new ResponseMemory();
  /** Memory for building small responses. It is never held while a client reads. */
  readonly small = new ResponseMemory(operationBounds.smallResponsesBytesMax);
  /** Separate accounting for the replies of streams. */
  readonly streams = new UnsentBytes();
  #stalled = 0;
  #recent = { count: 0, untilMs: 0 };

  /** The number of reads stalled for lack of memory since the node started. */
  get stalled(): number {
    return this.#stalled;
  }

  /** The number of such reads since `operationBounds.unreadReportedMs` last passed without one. */
  get recentlyStalled(): number {
    return performance.now() < this.#recent.untilMs ? this.#recent.count : 0;
  }

  /** See {@link ResponseMemory.observeSlowClients}. */
  observeSlowClients(areReading: () => boolean): void {
    for (const memory of [this.paged, this.spare]) memory.observeSlowClients(areReading);
  }

  /** Counts a read that waits for memory that nobody frees. */
  countStall(): void {
    this.#stalled += 1;
    this.#recent = {
      count: this.recentlyStalled + 1,
      untilMs: performance.now() + operationBounds.unreadReportedMs,
    };
  }
}
