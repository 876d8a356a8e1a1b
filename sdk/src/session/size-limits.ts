import type { SizeLimits as ReportedLimits } from "#proto";
import type { OperationRequest } from "../calls/operation.ts";
import { callName } from "../errors/call-name.ts";
import { TooLarge } from "../errors/quorate-error.ts";

/**
 * The cluster's limits on values. A node can refuse an operation only once it has received all of it, and
 * many such uploads would delay the session's other operations until they time out.
 */
export class SizeLimits {
  readonly #valueBytesMax: number;
  readonly #requestBytesMax: number;

  constructor({ valueBytesMax, requestBytesMax }: ReportedLimits) {
    this.#valueBytesMax = Number(valueBytesMax);
    this.#requestBytesMax = Number(requestBytesMax);
  }

  /** Throws TooLarge if the values alone exceed a limit. `estimatedBytes` is at least their total. */
  check(request: OperationRequest, estimatedBytes: number): void {
    if (estimatedBytes <= this.#valueBytesMax) return;
    const tooLarge = (problem: string): TooLarge => new TooLarge(`${callName(request.case)}: ${problem}`);
    let total = 0;
    for (const { length } of valuesOf(request)) {
      if (length > this.#valueBytesMax)
        throw tooLarge(`the value is too large: ${length} bytes (limit ${this.#valueBytesMax} bytes)`);
      total += length;
    }
    if (total > this.#requestBytesMax)
      throw tooLarge(
        `the request is too large: ${total} bytes of values (limit ${this.#requestBytesMax} bytes)`,
      );
  }
}

function* valuesOf(request: OperationRequest): Generator<Uint8Array> {
  if (request.case === "put") yield request.value.value;
  if (request.case !== "txn") return;
  for (const { operation } of [...request.value.then, ...request.value.otherwise]) {
    if (operation.case !== undefined) yield* valuesOf(operation);
  }
}
