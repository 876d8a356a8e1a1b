import { inCall } from "../../errors/in-call.js";
import { DeadlineExceeded, InvalidArgument, OutcomeUnknown, TooLarge } from "../../errors/quorate-error.js";
import type { CallOptions } from "../../process/call-options.js";
import { Handle } from "../../process/handle.js";
import { within } from "../../process/timeout.js";
import { idAllocatorCalls } from "./arguments.js";
import type { IdOptions } from "./options.js";
import { transact } from "./transact.js";
import type { Transaction, TransactionClient } from "./transaction.js";

/**
 * Allocates numbers that are unique among all clients of a key, and increase for each client. The key holds
 * the next free number.
 *
 * Invariant: no number is allocated twice. If a reservation has an unknown outcome, its block is skipped.
 *
 * @example
 * const orderIds = quorate.ids("/ids/orders");
 * const id = await orderIds.next();
 */
export class IdAllocator extends Handle {
  readonly key: string;
  readonly #client: TransactionClient;
  readonly #block: number;
  #next = 0;
  #end = 0;
  #taking: Promise<void> | undefined;

  constructor(client: TransactionClient, key: string, { block = 100 }: IdOptions) {
    super();
    this.#client = client;
    this.key = key;
    this.#block = block;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    return { key: this.key, left: this.#end - this.#next };
  }

  /**
   * Returns the next number, starting at 1. Throws InvalidArgument if the key does not hold a number,
   * TooLarge if the numbers are exhausted, and otherwise the errors of a read. It is always safe to retry.
   */
  async next(...args: [options?: CallOptions]): Promise<number> {
    const [options] = idAllocatorCalls.next(...args);
    // Other callers that waited for the same block may have used it up.
    while (this.#next >= this.#end) {
      this.#taking ??= this.#take().finally(() => {
        this.#taking = undefined;
      });
      // Do not apply the default timeout, since the reservation has its own. If this call timed out first,
      // the next call would inherit the reservation's failure.
      await within(this.#taking, `ids ${this.key}: no number`, options, Number.POSITIVE_INFINITY);
    }
    this.#next += 1;
    return this.#next - 1;
  }

  async #take(): Promise<void> {
    try {
      // All callers share the block, so it must not depend on the lock of the first one.
      const first = await inCall(
        `ids ${this.key}`,
        transact(this.#client, (tx) => this.#reserve(tx), { fence: null }),
      );
      this.#next = first;
      this.#end = first + this.#block;
    } catch (error) {
      if (!(error instanceof OutcomeUnknown)) throw error;
      throw new DeadlineExceeded(`ids ${this.key}: no response; the next call reserves a new block`, {
        cause: error,
      });
    }
  }

  async #reserve(tx: Transaction): Promise<number> {
    const text = (await tx.get(this.key))?.text() ?? "1";
    const first = Number(text);
    if (!/^[1-9][0-9]*$/.test(text)) {
      throw new InvalidArgument(
        `ids ${this.key}: the key holds ${JSON.stringify(text.slice(0, 64))}, which is not a number`,
      );
    }
    if (!Number.isSafeInteger(first + this.#block))
      throw new TooLarge(`ids ${this.key}: all numbers have been used`);
    tx.put(this.key, String(first + this.#block));
    return first;
  }
}
