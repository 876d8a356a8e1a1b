import { started } from "../../errors/attempt.ts";
import { Closed, Compacted } from "../../errors/quorate-error.ts";
import { compare } from "../../kv/compare.ts";
import { Entry } from "../../kv/entry.ts";
import { op } from "../../kv/op.ts";
import type { MutationOptions, NotInTxn, ReadOptions } from "../../kv/options.ts";
import type { GetOutcome, TxnOutcome } from "../../kv/outcome.ts";
import { putOperation, type TxnOp, type TxnSpec } from "../../kv/txn.ts";
import { Handle } from "../../process/handle.ts";
import { transactionCalls } from "./arguments.ts";
import type { TransactionPutOptions } from "./options.ts";
import type { Snapshot } from "./snapshot.ts";
import type { TransactionQueues } from "./transaction-queues.ts";

/** The client methods that a transaction uses. */
export interface TransactionClient {
  /** Reads a key, and also returns the revision of the read. */
  read(path: string, options: ReadOptions): Promise<GetOutcome>;
  txn(spec: TxnSpec, options: MutationOptions): Promise<TxnOutcome>;
  /** Default deadline of one operation, in milliseconds. */
  readonly requestTimeoutMs: number;
  /** Aborted once the client is closed, and serves no function any more. */
  readonly ended: AbortSignal;
  /** Queues the client's transactions that use the same keys. */
  readonly transactionQueues: TransactionQueues;
}

interface Write {
  readonly operation: TxnOp;
  /** The entry that later reads in this transaction return. */
  readonly entry: Entry | undefined;
}

/**
 * The reads and writes of a `transact` function. All reads use one revision, so the function sees a
 * consistent snapshot. Its writes are visible to its own later reads, and to other clients only after the
 * commit.
 */
export class Transaction extends Handle {
  /** @internal */
  static readonly tracedAs = "tx";
  readonly #client: TransactionClient;
  readonly #options: () => ReadOptions;
  /** The snapshot that all reads use. Undefined before the first read. */
  #snapshot: Promise<Snapshot> | undefined;
  readonly #reads = new Map<string, Promise<Entry | undefined>>();
  readonly #writes = new Map<string, Write>();
  readonly #added: TxnOp[] = [];
  #compacted = false;
  #ended = false;

  /**
   * `options` supplies the options for each read. If `snapshot` is given, all reads use its revision.
   */
  constructor(client: TransactionClient, options: () => ReadOptions, snapshot: Snapshot | undefined) {
    super();
    this.#client = client;
    this.#options = options;
    this.#snapshot = snapshot === undefined ? undefined : Promise.resolve(snapshot);
  }

  toJSON(): Readonly<Record<string, unknown>> {
    return { reads: [...this.#reads.keys()], writes: [...this.#writes.keys()], ended: this.#ended };
  }

  /**
   * Reads a key; undefined when it does not exist. An entry that the transaction itself has put has revisions
   * and version 0, since they are not known yet.
   */
  get(...args: [path: string]): Promise<Entry | undefined> {
    return started(() => {
      const [path] = transactionCalls.get(...args);
      this.#checkOpen("get", path);
      const written = this.#writes.get(path);
      if (written !== undefined) return Promise.resolve(written.entry);
      const known = this.#reads.get(path);
      if (known !== undefined) return known;
      const read = this.#read(path);
      this.#reads.set(path, read);
      // A failed read fails the transaction even if the function never awaits it. Return this same promise,
      // because a derived one could cause an unhandled rejection.
      read.catch(() => undefined);
      return read;
    });
  }

  /** Writes a key when the transaction commits. */
  put(...args: [path: string, value: string | Uint8Array, options?: TransactionPutOptions & NotInTxn]): void {
    const [path, value, options] = transactionCalls.put(...args);
    this.#checkOpen("put", path);
    this.#writes.set(path, {
      operation: putOperation(path, value, options),
      entry: unwritten(path, value),
    });
  }

  /** Deletes a key, if it exists, when the transaction commits. */
  delete(...args: [path: string]): void {
    const [path] = transactionCalls.delete(...args);
    this.#checkOpen("delete", path);
    this.#writes.set(path, { operation: op.delete(path), entry: undefined });
  }

  /**
   * Adds an operation, such as one from `queue.sendOp`, to run after the transaction's own writes when it
   * commits. Reads in the transaction do not see its effect.
   */
  add(...args: [operation: TxnOp]): void {
    const [operation] = transactionCalls.add(...args);
    this.#checkOpen("add", operation.kind);
    this.#added.push(operation);
  }

  /** Rejects further reads and writes, because the function has returned. */
  end(): void {
    this.#ended = true;
  }

  /** Whether the transaction's read revision has been compacted, in which case it cannot complete. */
  get compacted(): boolean {
    return this.#compacted;
  }

  /**
   * Builds the commit transaction, which applies all writes if the read set is unchanged, and otherwise reads
   * those keys again. Returns undefined if there are no writes, since reads from one snapshot need no
   * validation. Rejects with the error of the first failed read, even if the application caught it.
   */
  async spec(): Promise<TxnSpec | undefined> {
    const read = await Promise.all(
      [...this.#reads].map(async ([path, entry]) => [path, await entry] as const),
    );
    const then = [...[...this.#writes.values()].map(({ operation }) => operation), ...this.#added];
    if (then.length === 0) return undefined;
    return {
      compares: read.map(([path, entry]) => compare.modRevision(path).equals(entry?.modRevision ?? 0)),
      then,
      otherwise: read.map(([path]) => op.get(path)),
    };
  }

  async #read(path: string): Promise<Entry | undefined> {
    if (this.#snapshot === undefined) {
      const first = this.#client.read(path, this.#options());
      this.#snapshot = first.then(({ revision, entry }) => ({ revision, entries: new Map([[path, entry]]) }));
    }
    const { revision, entries } = await this.#snapshot;
    // At revision 0 the store was empty; in a request, 0 would mean the newest revision.
    if (entries.has(path) || revision === 0) return entries.get(path);
    try {
      return (await this.#client.read(path, { ...this.#options(), revision })).entry;
    } catch (error) {
      if (error instanceof Compacted) this.#compacted = true;
      throw error;
    }
  }

  #checkOpen(action: string, path: string): void {
    if (!this.#ended) return;
    throw new Closed(
      `transact: ${action} ${path}: the function has already returned; await every operation inside it`,
    );
  }
}

const encoder = new TextEncoder();

/** Builds the entry that a transaction sees for its own uncommitted put. */
function unwritten(path: string, value: string | Uint8Array): Entry {
  return new Entry({
    $typeName: "quorate.v1.Entry",
    path,
    value: typeof value === "string" ? encoder.encode(value) : value,
    createRevision: 0n,
    modRevision: 0n,
    version: 0n,
    leaseId: 0n,
    valueOmitted: false,
    user: "",
    timeMs: 0n,
    ttlMs: 0n,
  });
}

/** Returns the first key that has changed since the transaction read it. */
export function changedKey({ results }: TxnOutcome, { compares = [] }: TxnSpec): string | undefined {
  return compares.find(({ target }, index) => {
    const result = results[index];
    const modRevision = result?.kind === "get" ? (result.entry?.modRevision ?? 0) : undefined;
    return target.attribute === "modRevision" && target.number !== modRevision;
  })?.path;
}
