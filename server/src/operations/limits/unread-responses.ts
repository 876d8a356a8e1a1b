import { getHeapStatistics } from "node:v8";
import { bounds } from "../../bounds.js";
import type { Failure } from "../../node/failure.js";
import { ResponseMemory } from "./response-memory.js";
import { UnsentBytes } from "./unsent-bytes.js";

const noMemory: Failure = {
  kind: "failure",
  code: "OVERLOADED",
  message:
    "this node's memory for responses is full, because other clients are not reading theirs: retry after a delay, or use another node",
};

/** A node's budgets for the responses that clients have yet to read. */
export class UnreadResponses {
  /** Responses of at most a page or a value, on sessions and unary calls. */
  readonly paged = new ResponseMemory(
    Math.min(bounds.unreadBytesMax, Math.floor(bounds.unreadHeapShare * getHeapStatistics().heap_size_limit)),
  );
  /** Responses of up to `bounds.unreadMediumBytes` that do not fit in `paged`. */
  readonly spare = new ResponseMemory(Math.floor(bounds.unreadSpareShare * this.paged.bytesMax));
  /** Separate accounting for large responses. */
  readonly large = new ResponseMemory();
  /** Memory for building small responses. It is never held while a client reads. */
  readonly small = new ResponseMemory(bounds.smallResponsesBytesMax);
  /** Separate accounting for the replies of streams. */
  readonly streams = new UnsentBytes();
  #rejected = 0;
  #recent = { count: 0, untilMs: 0 };

  /** The number of reads rejected for lack of memory since the node started. */
  get rejected(): number {
    return this.#rejected;
  }

  /** The number of such reads since `bounds.unreadReportedMs` last passed without one. */
  get recentlyRejected(): number {
    return performance.now() < this.#recent.untilMs ? this.#recent.count : 0;
  }

  /** See {@link ResponseMemory.observeSlowClients}. */
  observeSlowClients(areReading: () => boolean): void {
    for (const memory of [this.paged, this.spare]) memory.observeSlowClients(areReading);
  }

  /** Counts a read that got no memory, and returns its error. */
  reject(): Failure {
    this.#rejected += 1;
    this.#recent = { count: this.recentlyRejected + 1, untilMs: performance.now() + bounds.unreadReportedMs };
    return noMemory;
  }
}
