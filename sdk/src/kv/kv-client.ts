import { type OperationResponse, type OperationRunner, unexpectedResponse } from "../calls/operation.ts";
import { inCall } from "../errors/in-call.ts";
import { InvalidArgument } from "../errors/quorate-error.ts";
import type { CallOptions, WithdrawOptions } from "../process/call-options.ts";
import { compare } from "./compare.ts";
import { CompareFailed } from "./compare-failed.ts";
import { type Entry, entryOf } from "./entry.ts";
import { type EntryOutcome, type LockMode, lockRequest, toEntryOutcome } from "./lock-put.ts";
import { op } from "./op.ts";
import type { DeleteOptions, GetOptions, ListOptions, MutationOptions, PutOptions } from "./options.ts";
import {
  type DeleteOutcome,
  deleteOutcome,
  type GetOutcome,
  getOutcome,
  type Listing,
  listing,
  type PutOutcome,
  putOutcome,
  type TxnOutcome,
  txnOutcome,
} from "./outcome.ts";
import { deleteRequest, getRequest, listRequest, putRequest, txnRequest } from "./request.ts";
import { putOperation, type RecipeTxn, type TxnOp } from "./txn.ts";

/**
 * Implements the key-value calls, each as one operation on the runner. Arguments must already be validated.
 */
export class KvClient {
  readonly #runner: OperationRunner;

  constructor(runner: OperationRunner) {
    this.#runner = runner;
  }

  // Not async, to avoid allocating a second promise on the hot path.
  get(path: string, options: GetOptions): Promise<Entry | undefined> {
    return this.#runner.run({ case: "get", value: getRequest(path, options) }, toEntry, options);
  }

  /** Like `get`, but also returns the revision of the read. */
  read(path: string, options: GetOptions): Promise<GetOutcome> {
    return this.#runner.run({ case: "get", value: getRequest(path, options) }, toGetOutcome, options);
  }

  list(path: string, options: ListOptions): Promise<Listing> {
    return this.#runner.run({ case: "list", value: listRequest(path, options) }, toListing, options);
  }

  put(path: string, value: string | Uint8Array, options: PutOptions): Promise<PutOutcome> {
    if (options.ifModRevision !== undefined) return this.#putInTxn(path, value, options);
    const request = putRequest(path, value, options, options.fence, this.#runner.sessionId);
    return this.#runner.run({ case: "put", value: request }, toPutOutcome, options);
  }

  /** Puts a contender's sequential entry in `queue`, attached to the session. */
  putEntry(
    queue: string,
    value: string | Uint8Array,
    mode: LockMode,
    options: CallOptions & WithdrawOptions,
  ): Promise<EntryOutcome> {
    const request = putRequest(
      queue,
      value,
      { sequential: true, lease: "session" },
      undefined,
      this.#runner.sessionId,
    );
    request.lock = lockRequest(mode);
    return this.#runner.run({ case: "put", value: request }, toEntryOutcome, options);
  }

  async #putInTxn(path: string, value: string | Uint8Array, options: PutOptions): Promise<PutOutcome> {
    const { lease, ttlMs, sequential, returnPrevious } = options;
    if (sequential === true) {
      throw new InvalidArgument("put: `sequential` creates a new key, which has no mod revision to compare");
    }
    const change = putOperation(path, value, { lease, ttlMs, sequential, returnPrevious });
    const outcome = await inCall("put", this.#txnOf(path, change, options));
    const result = outcome.results[0];
    if (outcome.succeeded && result?.kind === "put") {
      const { kind: _, ...written } = result;
      return written;
    }
    throw compareFailed("put", path, options, outcome);
  }

  delete(path: string, options: DeleteOptions): Promise<DeleteOutcome> {
    if (options.ifModRevision !== undefined) return this.#deleteInTxn(path, options);
    const request = deleteRequest(path, options, options.fence);
    return this.#runner.run({ case: "delete", value: request }, toDeleteOutcome, options);
  }

  async #deleteInTxn(path: string, options: DeleteOptions): Promise<DeleteOutcome> {
    const { recursive, returnPrevious } = options;
    const change: TxnOp = { kind: "delete", path, options: { recursive, returnPrevious } };
    const outcome = await inCall("delete", this.#txnOf(path, change, options));
    const result = outcome.results[0];
    if (outcome.succeeded && result?.kind === "delete") {
      return { revision: result.revision, deleted: result.deleted, previous: result.previous };
    }
    throw compareFailed("delete", path, options, outcome);
  }

  #txnOf(
    path: string,
    change: TxnOp,
    { ifModRevision = 0, fence, timeoutMs, signal }: PutOptions | DeleteOptions,
  ): Promise<TxnOutcome> {
    const condition = {
      compares: [compare.modRevision(path).equals(ifModRevision)],
      otherwise: [op.get(path)],
    };
    const fenced = fence === undefined ? {} : { fence };
    return this.txn({ ...condition, then: [change] }, { ...fenced, timeoutMs, signal });
  }

  txn(spec: RecipeTxn, options: MutationOptions): Promise<TxnOutcome> {
    const request = txnRequest(spec, options.fence, this.#runner.sessionId);
    return this.#runner.run({ case: "txn", value: request }, toTxnOutcome, options);
  }
}

function toEntry(response: OperationResponse): Entry | undefined {
  if (response.case !== "get") throw unexpectedResponse("get", response);
  return entryOf(response.value.entry);
}

function toGetOutcome(response: OperationResponse): GetOutcome {
  if (response.case !== "get") throw unexpectedResponse("get", response);
  return getOutcome(response.value);
}

function toListing(response: OperationResponse): Listing {
  if (response.case !== "list") throw unexpectedResponse("list", response);
  return listing(response.value);
}

function toPutOutcome(response: OperationResponse): PutOutcome {
  if (response.case !== "put") throw unexpectedResponse("put", response);
  return putOutcome(response.value);
}

function toDeleteOutcome(response: OperationResponse): DeleteOutcome {
  if (response.case !== "delete") throw unexpectedResponse("delete", response);
  return deleteOutcome(response.value);
}

function toTxnOutcome(response: OperationResponse): TxnOutcome {
  if (response.case !== "txn") throw unexpectedResponse("txn", response);
  return txnOutcome(response.value);
}

function compareFailed(
  action: string,
  path: string,
  { ifModRevision }: PutOptions | DeleteOptions,
  outcome: TxnOutcome,
): CompareFailed {
  const result = outcome.results[0];
  const current = result?.kind === "get" ? result.entry : undefined;
  const found = current === undefined ? "the key does not exist" : `it is ${current.modRevision}`;
  return new CompareFailed(`${action} ${path}: mod revision is not ${ifModRevision}: ${found}`, current);
}
