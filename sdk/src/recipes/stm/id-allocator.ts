import { DeadlineExceeded, InvalidArgument, OutcomeUnknown, TooLarge } from "../../errors/quorate-error.js";
import type { CallOptions } from "../../process/call-options.js";
import { Handle } from "../../process/handle.js";
import { within } from "../../process/timeout.js";
import { idAllocatorCalls } from "./arguments.js";
import type { IdOptions } from "./options.js";
import { transact } from "./transact.js";
import type { Transaction, TransactionClient } from "./transaction.js";

/**
 * Gives out numbers that are unique among all clients of a key, and rise for each client. The key holds the
 * next free one.
 *
 * Invariant: no number is given out twice. A block that may or may not have been taken is left unused.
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
   * The next number, from 1 on. Throws InvalidArgument when the key holds something other than a number,
   * TooLarge when there are no more, and otherwise like a read: it can always be called again.
   */
  async next(...given: [options?: CallOptions]): Promise<number> {
    const [options] = idAllocatorCalls.next(...given);
    // Other callers that waited for the same block may have used it up.
    while (this.#next >= this.#end) {
      this.#taking ??= this.#take().finally(() => {
        this.#taking = undefined;
      });
      // No default timeout: the transaction has its own. If this call gave up first, the next one would get
      // the failure, too.
      await within(this.#taking, `ids ${this.key}: no number`, options, Number.POSITIVE_INFINITY);
    }
    this.#next += 1;
    return this.#next - 1;
  }

  async #take(): Promise<void> {
    try {
      const first = await transact(this.#client, (tx) => this.#reserve(tx), {});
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
