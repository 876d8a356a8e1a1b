import type { Node } from "../../node/node.ts";
import type { Fence, Result, Steps, Txn, TxnResult } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { type Problem, RequestError } from "../errors.ts";
import type { Origin } from "../origin.ts";
import { expired } from "../session-secret.ts";
import type { ReadPace } from "./read-pace.ts";
import { pagedBytes, readInSteps } from "./reserved-steps.ts";
import { evaluateTxn, txnBytesMax } from "./txn-read.ts";
import { endWithinMemory } from "./within-memory.ts";

type ReadingNode = Pick<Node, "machine" | "read">;

const overtaken = new RequestError(
  "OVERLOADED",
  "the history was compacted during every attempt to read the transaction: retry after a delay",
);

/**
 * Serves a transaction that cannot write as a linearizable read: only this node does the work, and nothing
 * enters the log.
 *
 * Invariant: session, permissions, fence, compares and reads are all evaluated on one state, which includes
 * everything that was acknowledged before the request.
 */
export function readTxn(
  node: ReadingNode,
  pace: ReadPace,
  { origin, txn, fence }: { readonly origin: Origin; readonly txn: Txn; readonly fence: Fence | undefined },
  done: (outcome: Result | Problem) => void,
): void {
  const { client, sessionId = 0, limits } = origin;
  const isUnpaged = limits?.isUnpaged === true;
  function* begin(bytesMax: number): Steps<TxnResult | Problem> {
    for (let attempt = 0; attempt < operationBounds.statAttemptsMax; attempt += 1) {
      const outcome =
        checkSessionAccess(node, client.user, sessionId) ??
        node.machine.auth.check(client.user, txn, fence) ??
        (fence && node.machine.checkFence(fence)) ??
        (yield* evaluateTxn(() => node.machine, txn, isUnpaged, bytesMax));
      if (outcome !== undefined) return outcome;
    }
    return overtaken;
  }
  const bytesMax = txnBytesMax(isUnpaged);
  const read = (): void => readInSteps<TxnResult>(pace, { client, bytesMax, begin, done: end });
  const end = endWithinMemory<TxnResult>(
    pace,
    client,
    (found) => pagedBytes(client, bytesMax, found),
    read,
    done,
  );
  node.read((failure) => {
    if (failure === undefined) pace.run(read, end, client);
    else done(failure);
  });
}

/** Checks the request's session. Another user's session is reported as nonexistent. */
function checkSessionAccess({ machine }: ReadingNode, user: string, id: number): Problem | undefined {
  if (id === 0) return undefined;
  const exists = machine.leaseWithoutKeys(id)?.session !== undefined;
  return exists && machine.auth.checkLease(user, id) === undefined ? undefined : expired(id);
}
