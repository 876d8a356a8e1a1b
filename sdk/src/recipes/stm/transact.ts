import { bounds } from "../../bounds.ts";
import { duration } from "../../errors/duration.ts";
import { Cancelled, Closed, DeadlineExceeded } from "../../errors/quorate-error.ts";
import { waitTimeout } from "../../errors/wait-timeout.ts";
import { CompareFailed } from "../../kv/compare-failed.ts";
import { op } from "../../kv/op.ts";
import type { MutationOptions } from "../../kv/options.ts";
import { onceAborted } from "../../process/abort-listeners.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { pause } from "../../process/retry.ts";
import { untilDeadline } from "../../process/timeout.ts";
import { enclosingMarkers, runMarked } from "../../process/work-context.ts";
import { QueuePosition } from "./queue-position.ts";
import { lastRead, type Snapshot, snapshotOf } from "./snapshot.ts";
import { changedKey, Transaction, type TransactionClient } from "./transaction.ts";
import { TransactionDeadline } from "./transaction-deadline.ts";
import { TransactionQueues } from "./transaction-queues.ts";

/**
 * The function of a transaction. It may be called several times, and only the writes of the last call are
 * applied, so any other side effects must be safe to repeat.
 */
export type TransactionWork<Result> = (tx: Transaction) => Result | Promise<Result>;

/**
 * Extra time for the function, in milliseconds, so that a pending read can fail first with a more specific
 * error.
 */
const READ_GRACE_MS = 100;

/**
 * The maximum backoff between attempts, in milliseconds. The first backoff is no longer than the last commit
 * took, so that a retry does not fall behind new transactions. It then doubles, because failed attempts only
 * slow the client that is currently committing.
 */
const CONFLICT_PAUSE_MAX_MS = 100;

/**
 * Marks the function of a transaction that is first in a key's queue. A transaction nested in it would
 * deadlock if it queued behind it.
 */
const QUEUE_HEAD = {};

/**
 * Software transactional memory: lets `work` read and write, and commits its writes if nothing that it read
 * has changed since; otherwise calls `work` again.
 *
 * Invariant: transactions are serializable, in the order of their revisions, and in real time. One that may
 * have been applied is never retried: that could apply it twice.
 */
export async function transact<Result>(
  client: TransactionClient,
  work: TransactionWork<Result>,
  { fence, signal, timeoutMs }: MutationOptions,
): Promise<Result> {
  const txnDeadline = new TransactionDeadline(timeoutMs, client.requestTimeoutMs);
  const within = `within ${duration(txnDeadline.timeoutMs)}`;
  const late = (): DeadlineExceeded => waitTimeout(`transact: the function did not finish ${within}`);
  const { stop, forget } = cancellationSignal(client, signal);
  const place = new QueuePosition(
    enclosingMarkers().includes(QUEUE_HEAD) ? new TransactionQueues() : client.transactionQueues,
    txnDeadline,
    stop,
  );
  const left = (): CallOptions => ({ timeoutMs: txnDeadline.leftMs, signal });
  const fenced = fence === undefined ? {} : { fence };
  let snapshot: Snapshot | undefined;
  let losses = 0;
  try {
    for (let tries = 1; ;) {
      const tx = new Transaction(client, left, snapshot);
      snapshot = undefined;
      let pauseMs = 0;
      try {
        stop.throwIfAborted();
        const running = place.isQueueHead ? runMarked(QUEUE_HEAD, () => work(tx)) : resultOf(work, tx);
        const result = await untilDeadline(running, txnDeadline.leftMs + READ_GRACE_MS, late, stop);
        tx.end();
        // Through the class, because the object's own methods may be traced as calls of the application.
        const spec = await Transaction.prototype.spec.call(tx);
        if (spec === undefined) return result;
        // Nothing has been written yet, so it is safe to abort.
        stop.throwIfAborted();
        if (txnDeadline.passed) throw late();
        if (await place.joinExistingQueue(spec)) {
          snapshot = place.inheritedSnapshot;
          continue;
        }
        const wanted = place.keyToPrefetch(spec);
        const reading = wanted === undefined ? [] : [op.get(wanted)];
        const sentAtMs = performance.now();
        const outcome = await client.txn(
          { ...spec, then: [...(spec.then ?? []), ...reading] },
          { ...fenced, ...left() },
        );
        const tookMs = performance.now() - sentAtMs;
        place.recordResponse();
        if (outcome.succeeded) {
          if (wanted !== undefined) place.leave({ snapshot: lastRead(outcome, wanted), sentAtMs });
          return result;
        }
        losses += 1;
        pauseMs = Math.random() * Math.min(CONFLICT_PAUSE_MAX_MS, tookMs * 2 ** Math.min(losses - 1, 10));
        // After waiting in the queue, the snapshot in this response is stale.
        if (await place.queueFor(changedKey(outcome, spec))) {
          snapshot = place.inheritedSnapshot;
          if (snapshot !== undefined) pauseMs = 0;
        } else if (pauseMs <= tookMs || outcome.results.length > 1) {
          // After a longer pause, another client has probably committed. Reading one key again then costs less
          // than a conflict, but several keys may take a round trip each.
          snapshot = snapshotOf(outcome, spec);
        }
      } catch (error) {
        tx.end();
        if (!tx.compacted) throw error;
      }
      await pause(pauseMs);
      const tried = `transact: the keys that the function read changed before the commit, ${tries} times in a row`;
      if (signal?.aborted) throw new Cancelled(`${tried}: aborted`, { cause: signal.reason });
      if (txnDeadline.passed) throw new DeadlineExceeded(`${tried} ${within}`);
      if (tries >= bounds.transactTriesMax) throw new CompareFailed(tried, undefined);
      tries += 1;
    }
  } finally {
    place.leave();
    txnDeadline.end();
    forget();
  }
}

/** The signal that cancels a transaction when the caller aborts or the client is closed. */
function cancellationSignal(
  client: TransactionClient,
  signal: AbortSignal | undefined,
): { readonly stop: AbortSignal; readonly forget: () => void } {
  const stop = new AbortController();
  const forgets = [
    onceAborted(client.ended, () => stop.abort(new Closed("transact: the client was closed"))),
    signal === undefined
      ? () => undefined
      : onceAborted(signal, () => stop.abort(new Cancelled("transact: aborted", { cause: signal.reason }))),
  ];
  const forget = (): void => {
    for (const each of forgets) each();
  };
  return { stop: stop.signal, forget };
}

async function resultOf<Result>(work: TransactionWork<Result>, tx: Transaction): Promise<Result> {
  return work(tx);
}
