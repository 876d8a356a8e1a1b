import type { Answer, Call, ClientEvent } from "../observation.ts";

type OperationEvent = Extract<ClientEvent, { operation: number }>;

/** The outcome of an operation. It is unknown if the operation is still pending when the run ends. */
export type Ending =
  | { readonly kind: "unknown" }
  | { readonly kind: "failed"; readonly code: string }
  | { readonly kind: "ok"; readonly answer: Answer; readonly at: number };

/** A recorded client operation. */
export interface OperationRecord {
  readonly id: number;
  readonly client: string;
  readonly call: Call;
  /** The sequence number of the invocation in the global order of operation events. */
  readonly invokedAt: number;
  /** The highest revision on any node when the operation was invoked. */
  readonly floor: number;
  ending: Ending;
}

/** All operations of a run. */
export class OperationLog {
  readonly #records = new Map<number, OperationRecord>();
  #position = 0;

  /** Returns all operations in invocation order. */
  all(): Iterable<OperationRecord> {
    return this.#records.values();
  }

  /** Counts the operations with the given outcome. */
  count(kind: Ending["kind"]): number {
    let count = 0;
    for (const { ending } of this.#records.values()) if (ending.kind === kind) count += 1;
    return count;
  }

  /**
   * Records an event and returns its operation. `revision` is the highest revision on any node.
   * @throws Error if no operation matches the event, which indicates a simulator bug.
   */
  event(event: OperationEvent, revision: number): OperationRecord {
    this.#position += 1;
    if (event.kind === "invoked") {
      const { operation: id, client, call } = event;
      if (this.#records.has(id)) throw new Error(`operation ${id} is invoked twice`);
      const ending = { kind: "unknown" } as const;
      const record = { id, client, call, invokedAt: this.#position, floor: revision, ending };
      this.#records.set(id, record);
      return record;
    }
    const record = this.#records.get(event.operation);
    if (record === undefined) throw new Error(`operation ${event.operation} ends and was never invoked`);
    if (record.ending.kind !== "unknown") throw new Error(`operation ${event.operation} ends twice`);
    record.ending = this.#endingOf(event);
    return record;
  }

  #endingOf(event: Exclude<OperationEvent, { kind: "invoked" }>): Ending {
    switch (event.kind) {
      case "returned":
        return { kind: "ok", answer: event.answer, at: this.#position };
      case "failed":
        return { kind: "failed", code: event.code };
      case "unknown":
        return { kind: "unknown" };
    }
  }
}
