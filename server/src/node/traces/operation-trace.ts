import type { WireErrorCode } from "#proto";
import type { Span } from "./tracer.ts";

/**
 * The stages of a mutation, in order. On a follower, "propose" covers forwarding to the leader, and is the
 * parent of the leader's "commit" span.
 */
export type Step = "queue" | "propose" | "commit" | "apply" | "answer";

/**
 * The trace of one operation at the node that received it: its span with a child span per step, each ending
 * when the next begins.
 */
export class OperationTrace {
  readonly #span: Span;
  #current: Span | undefined;

  constructor(span: Span) {
    this.#span = span;
  }

  /** Begins the next step. Returns its span. */
  step(name: Step): Span {
    this.#current?.end();
    this.#current = this.#span.begin(name);
    return this.#current;
  }

  /** Ends the trace after the response is sent. */
  end(error?: WireErrorCode): void {
    this.#current?.end();
    this.#span.end(error);
  }
}
