import { idsRecordPath, parseCounter } from "#common/recipes/recipe-state";
import { inCall } from "../../errors/in-call.ts";
import { DeadlineExceeded, InvalidArgument, OutcomeUnknown, TooLarge } from "../../errors/quorate-error.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { Handle } from "../../process/handle.ts";
import { within } from "../../process/timeout.ts";
import { idAllocatorCalls } from "./arguments.ts";
import { type IdsRecord, parseIdsRecord } from "./ids-record.ts";
import type { IdOptions } from "./options.ts";
import { transact } from "./transact.ts";
import type { Transaction, TransactionClient } from "./transaction.ts";

/** The fewest blocks that are skipped after a restore: as many as the revisions that it skips by default. */
const SKIPPED_BLOCKS_MIN = 1_000_000_000;

type IdClient = TransactionClient & { readonly historyId: string | undefined };

/**
 * Allocates numbers that are unique among all clients of a key, and increase for each client. The key holds
 * the next free number, and has a record below it, `ids-record`. Once both are deleted, new allocators start from 1.
 *
 * Invariant: no number is allocated twice. If a reservation has an unknown outcome, its block is skipped. In a
 * restored or recovered cluster, so are all blocks that the former one can have reserved since.
 *
 * @example
 * const orderIds = quorate.ids("/ids/orders");
 * const id = await orderIds.next();
 */
export class IdAllocator extends Handle {
  /** @internal */
  static readonly tracedAs = "ids";
  readonly key: string;
  readonly #client: IdClient;
  readonly #block: number;
  #next = 0;
  #end = 0;
  /** The record of the last reservation. */
  #record: IdsRecord | undefined;
  #taking: Promise<void> | undefined;

  constructor(client: IdClient, key: string, { block = 100 }: IdOptions) {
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
      const { first, record } = await inCall(
        `ids ${this.key}`,
        transact(this.#client, (tx) => this.#reserve(tx), { fence: null }),
      );
      this.#record = record;
      // The client has followed a restore since the reads. The next reservation skips ahead.
      if (record.history !== undefined && record.history !== this.#client.historyId) return;
      this.#next = first;
      this.#end = record.next;
    } catch (error) {
      if (!(error instanceof OutcomeUnknown)) throw error;
      throw new DeadlineExceeded(`ids ${this.key}: no response; the next call reserves a new block`, {
        cause: error,
      });
    }
  }

  async #reserve(tx: Transaction): Promise<{ readonly first: number; readonly record: IdsRecord }> {
    const { key } = this;
    const [counter, recorded] = await Promise.all([tx.get(key), tx.get(idsRecordPath(key))]);
    const text = counter?.text() ?? "1";
    const next = parseCounter(text);
    if (next === undefined) {
      throw new InvalidArgument(
        `ids ${key}: the key holds ${JSON.stringify(text.slice(0, 64))}, which is not a number`,
      );
    }
    const history = this.#client.historyId;
    // The key may be deleted, or newer than the backup. This allocator then remembers it.
    const known = parseIdsRecord(recorded?.text() ?? "") ?? this.#record;
    const block = Math.max(this.#block, known?.block ?? 0);
    const timeMs = Date.now();
    let first = Math.max(next, known?.next ?? 1, this.#record?.next ?? 1);
    if (known?.history !== undefined && known.history !== history) {
      // Each reservation that the former cluster made since took a revision, and this one's are higher. A block
      // for each millisecond also skips those of an earlier restore of the same backup.
      const { revision } = await this.#client.read(key, {});
      first += block * (Math.max(revision, SKIPPED_BLOCKS_MIN) + Math.max(0, timeMs - known.timeMs));
    }
    const record = { next: first + this.#block, block, history, timeMs };
    if (!Number.isSafeInteger(record.next)) {
      throw new TooLarge(
        `ids ${key}: all numbers have been used, or skipped after a restore; to go on from a number that you know to be free, put it in the key and delete ${idsRecordPath(key)}`,
      );
    }
    tx.put(key, String(record.next));
    tx.put(idsRecordPath(key), JSON.stringify(record));
    return { first, record };
  }
}
