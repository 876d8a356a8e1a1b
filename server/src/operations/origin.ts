import type { TraceParent } from "../node/traces/tracer.ts";
import type { Caller } from "./auth/callers.ts";
import { CallMemory, type PipelinePlace } from "./limits/call-memory.ts";
import type { Limiter } from "./limits/limiters.ts";
import type { MutationLimits } from "./limits/mutation-limits.ts";
import type { Reservation } from "./limits/response-memory.ts";
import { LoadSource } from "./load-source.ts";
import type { PresentedSecret } from "./session-secret.ts";

/** Tracks the queued writes of a stream that supports backpressure. */
export interface WriteBacklog {
  /** `isNodeBusy`: the node's queues are so long that the stream should add no more. */
  added(bytes: number, isNodeBusy: boolean): void;
  /** `waitedMs`: how long the write was queued. */
  removed(bytes: number, waitedMs: number): void;
}

/** The client of a unary call or a stream, which waits for the results of operations. */
export interface Client {
  /** Name of the user; "" for none. */
  readonly user: string;
  /** host:port of the client. */
  readonly address: string;
  readonly limiter: Limiter;
  readonly source: LoadSource;
  /** Whether the client has stopped waiting. Reads that have not started are then skipped. */
  readonly isGone: boolean;
  /** See `Caller.recheck`. */
  readonly recheck?: Caller["recheck"];
  /** On a unary call: calls `ended` when the call has ended, with or without a response. */
  readonly onEnd?: ((ended: () => void) => void) | undefined;
  /**
   * On a session stream: calls `read` once the stream can buffer its response, or the client is gone. If
   * `read` responds, it must do so synchronously.
   */
  whenWritable?(read: () => void): void;
  /** Releases `memory` once the next response is sent. Absent for a stream that paces its own reads. */
  readonly keepUntilSent?: ((memory: Reservation) => void) | undefined;
  /** On a session stream: the lowest pending sequence that the client reported last. */
  readonly lowestPending?: number;
  /** Present on a session stream, whose writes wait under load instead of being shed. */
  readonly backlog?: WriteBacklog;
  /** Absent for a stream, whose flow control limits its responses. */
  readonly memory?: CallMemory | undefined;
}

/** Where an operation comes from. A mutation with a session and a sequence number is applied only once. */
export interface Origin {
  readonly client: Client;
  /** 0 or absent for none. */
  readonly sessionId?: number;
  readonly sequence?: number;
  /**
   * The sequence number of the session's mutation that must be executed before this one. See `Command.after`.
   */
  readonly after?: number | undefined;
  readonly lowestPending?: number;
  /**
   * The session secret that the client presented. Absent on a session stream, which presented it when it
   * opened.
   */
  readonly secret?: PresentedSecret | undefined;
  /** The mutation limits, if they differ from the native API's. */
  readonly limits?: MutationLimits | undefined;
  /** The client's span. */
  readonly parent?: TraceParent | undefined;
}

/** The client of a single request. */
export class RequestClient implements Client {
  readonly user: string;
  readonly address: string;
  readonly limiter: Limiter;
  readonly source: LoadSource;
  readonly recheck: Client["recheck"];
  readonly onEnd: Client["onEnd"];
  readonly memory: CallMemory | undefined;
  readonly #isGone: () => boolean;

  /** For unary calls, `onEnd` registers a callback that runs when the call ends. */
  constructor(
    { user, recheck, application }: Pick<Caller, "user" | "recheck" | "application">,
    address: string,
    limiter: Limiter,
    isGone: () => boolean = () => false,
    onEnd?: (ended: () => void) => void,
    pipeline?: PipelinePlace,
  ) {
    this.onEnd = onEnd && ((ended) => (isGone() ? ended() : onEnd(ended)));
    this.memory = this.onEnd && new CallMemory(limiter, this.onEnd, pipeline);
    this.user = user;
    this.recheck = recheck;
    this.address = address;
    this.limiter = limiter;
    this.source = new LoadSource(user, address, application);
    this.#isGone = isGone;
  }

  get isGone(): boolean {
    return this.#isGone();
  }

  get keepUntilSent(): Client["keepUntilSent"] {
    return this.memory?.keep.bind(this.memory);
  }
}
