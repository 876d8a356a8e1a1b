import type { Operation, OperationResult } from "#proto";
import { responseOf, unexpectedResponse } from "../calls/operation.ts";
import { QuorateError } from "../errors/quorate-error.ts";
import type { CallFailure } from "../errors/wire-error.ts";
import type { StreamKeepAliveResult } from "../lease/keep-alives.ts";

/**
 * The first sequence number for keepalives. It is above those of operations, and the servers retain no
 * results for keepalives.
 */
const firstSequence = 2n ** 52n;

/** Tracks the keepalives sent on a session stream. */
export class StreamKeepAlives {
  readonly #waiting = new Map<bigint, (response: StreamKeepAliveResult) => void>();
  #nextSequence = firstSequence;

  /** The number of pending keepalives. */
  get size(): number {
    return this.#waiting.size;
  }

  /** Creates a keepalive request. `onResult` is called once, with the response or an error. */
  begin(leaseIds: readonly bigint[], onResult: (response: StreamKeepAliveResult) => void): Operation {
    const sequence = this.#nextSequence++;
    this.#waiting.set(sequence, onResult);
    const value = { $typeName: "quorate.v1.KeepAliveRequest" as const, leaseIds: [...leaseIds] };
    return { $typeName: "quorate.v1.Operation", sequence, operation: { case: "keepAlive", value } };
  }

  /** Handles the keepalive responses, and returns the other results. */
  take(results: OperationResult[]): OperationResult[] {
    if (this.#waiting.size === 0) return results;
    return results.filter(({ sequence, result }) => {
      const onResult = this.#waiting.get(sequence);
      if (onResult === undefined) return true;
      this.#waiting.delete(sequence);
      onResult(resultOf(result));
      return false;
    });
  }

  /** Fails all pending keepalives when the stream ends. */
  end(failure: CallFailure): void {
    for (const onResult of this.#waiting.values()) onResult(failure);
    this.#waiting.clear();
  }
}

function resultOf(result: OperationResult["result"]): StreamKeepAliveResult {
  const response = responseOf(result);
  if (response instanceof QuorateError) return { error: response, fromServer: true };
  if (response.case === "keepAlive") return response.value.ttlsMs.map(Number);
  return { error: unexpectedResponse("keepAlive", response), fromServer: true };
}
