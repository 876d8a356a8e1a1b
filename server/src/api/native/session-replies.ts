import type { OperationResult, SessionReply, Written } from "#proto";
import { bounds } from "../../bounds.ts";
import type { Problem } from "../../operations/errors.ts";
import type { UnsentBytes } from "../../operations/limits/unsent-bytes.ts";
import { apiBounds } from "../bounds.ts";
import { Outflow, type ReplyMemory, type ReplyStream } from "../grpc/outflow.ts";
import { toWireError } from "./errors.ts";
import type { History } from "./history-binding.ts";
import { responseBytes } from "./responses/response-bytes.ts";
import type { OpResponse } from "./responses/responses.ts";

/** A message from the server on a session stream. */
export type Reply = Written<SessionReply>;

/**
 * Sends the replies of a session stream. Responses that become ready in one turn of the event loop are sent
 * together.
 */
export class SessionReplies {
  readonly #state: History;
  readonly #outflow: Outflow<Reply>;
  /** Called after the responses of a turn were sent. */
  readonly #sent: () => void;
  readonly #queuedMs: () => number;
  #results: Written<OperationResult>[] = [];
  /** Size of each result, in bytes. */
  #resultBytes: number[] = [];
  /** The memory of the results. */
  readonly #memory: ReplyMemory[] = [];
  /** Reads that run once the client has read more of its responses. */
  readonly #waitingReads: (() => void)[] = [];
  #isRunScheduled = false;
  #isFlushScheduled = false;
  #isClosed = false;
  /** The history id that was last sent to the client. */
  #historyId = "";

  /** `queuedMs` returns how long the stream's writes wait before they start. */
  constructor(
    stream: ReplyStream<Reply>,
    state: History,
    unsent: UnsentBytes,
    sent: () => void,
    queuedMs = (): number => 0,
  ) {
    this.#queuedMs = queuedMs;
    this.#state = state;
    this.#sent = sent;
    this.#outflow = new Outflow(stream, unsent, () => this.#runWaitingReads());
  }

  /** Runs `read` now or, if the client has too many unread responses, once the stream drains. */
  whenWritable(read: () => void): void {
    if (this.#outflow.blocked && !this.#isClosed) this.#waitingReads.push(read);
    else read();
  }

  /** Releases `memory` once the next response is sent, or the stream ends. */
  keepUntilSent(memory: ReplyMemory): void {
    if (this.#isClosed) memory.release();
    else this.#memory.push(memory);
  }

  /** Queues the response to an operation. */
  reply(sequence: bigint, reply: OpResponse | Problem): void {
    if (this.#isClosed) return;
    const result: OpResponse = "code" in reply ? { case: "error", value: toWireError(reply) } : reply;
    const bytes = responseBytes(result);
    this.#results.push({ $typeName: "quorate.v1.OperationResult", sequence, result });
    this.#resultBytes.push(bytes);
    this.#outflow.reserve(bytes);
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    process.nextTick(() => this.flush());
  }

  /** Sends the responses queued in this iteration. */
  flush(): void {
    this.#isFlushScheduled = false;
    if (this.#isClosed || this.#results.length === 0) return;
    const results = this.#results;
    const resultBytes = this.#resultBytes;
    this.#results = [];
    this.#resultBytes = [];
    const queuedMs = this.#queuedMs();
    let start = 0;
    for (let end = 0, bytes = 0; end < results.length; end++) {
      bytes += resultBytes[end] ?? 0;
      if (bytes < apiBounds.sessionReplyBytesMax && end < results.length - 1) continue;
      const reply = this.#replyOf(results.slice(start, end + 1));
      const memory = end === results.length - 1 ? this.#takeMemory() : undefined;
      this.#outflow.write(queuedMs > 0 ? { ...reply, queuedMs } : reply, bytes, memory);
      start = end + 1;
      bytes = 0;
    }
    this.#sent();
  }

  /** Sends a reply without operation results. */
  notify(
    about: Partial<
      Pick<
        Reply,
        | "welcome"
        | "leaderEndpoint"
        | "endpoints"
        | "stopping"
        | "sessions"
        | "clusterSessions"
        | "sizeLimits"
      >
    >,
  ): void {
    this.#outflow.write({ ...this.#replyOf([]), ...about }, 0);
  }

  /** Called when the stream ends. Queued reads then see that their client is gone. */
  close(): void {
    this.#isClosed = true;
    this.#outflow.close();
    this.#takeMemory()?.release();
    this.#results = [];
    this.#resultBytes = [];
    for (const read of this.#waitingReads.splice(0)) read();
  }

  #takeMemory(): ReplyMemory | undefined {
    if (this.#memory.length === 0) return undefined;
    const taken = this.#memory.splice(0);
    return {
      release: () => {
        for (const memory of taken) memory.release();
      },
    };
  }

  /**
   * Builds a reply, including the history ID if it has changed. A new cluster may not have had one when the
   * session opened.
   */
  #replyOf(results: Written<OperationResult>[]): Reply {
    const current = this.#state.historyId;
    const historyId = current === this.#historyId ? "" : current;
    this.#historyId = current;
    return { $typeName: "quorate.v1.SessionReply", results, leaderEndpoint: "", endpoints: [], historyId };
  }

  /**
   * Runs the reads that waited for the stream to drain, for a few milliseconds per event-loop iteration,
   * until it is blocked again. The time limit is needed because a slow list can have a short response.
   */
  #runWaitingReads(): void {
    if (this.#isRunScheduled) return;
    const waiting = this.#waitingReads;
    const untilMs = performance.now() + bounds.readsTurnMs;
    let made = 0;
    while (made < waiting.length && !this.#outflow.blocked && performance.now() < untilMs)
      waiting[made++]?.();
    waiting.splice(0, made);
    if (waiting.length === 0 || this.#outflow.blocked) return;
    this.#isRunScheduled = true;
    setImmediate(() => {
      this.#isRunScheduled = false;
      this.#runWaitingReads();
    });
  }
}
