import { bounds } from "../../bounds.ts";
import {
  type CommandBody,
  type ErrorResult,
  leaseBounds,
  SESSION_RESERVED_BYTES,
  type StateMachine,
  type StoredCost,
} from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";

/**
 * The fraction of free memory that retained results may use. Each result is also copied for its response and
 * whenever its session is written.
 */
const FREE_MEMORY_SHARE = 1 / 4;

interface RetainingNode {
  readonly machine: Pick<StateMachine, "roughResultBytes" | "leaseWithoutKeys" | "auth">;
  readonly memory: { readonly freeBytes: number };
}

/** A write whose result a session will retain. */
export interface RetainedWrite extends Pick<StoredCost, "returnedBytes"> {
  readonly user: string;
  readonly sessionId: number;
  readonly body: CommandBody;
}

/**
 * The bytes of retained results above which this node rejects writes with large results. The cluster's limit
 * is fixed, and may exceed a small node's memory.
 */
export function retainedBytesMax({ memory }: Pick<RetainingNode, "memory">): number {
  const affordable = Math.max(bounds.sessionResultBytesMax, FREE_MEMORY_SHARE * memory.freeBytes);
  return Math.min(leaseBounds.resultBytesMax, affordable);
}

/**
 * Rejects a session's write while the results that are kept for retries, by its user or by all, are at their
 * limit. The client can retry, since sessions release their results as soon as they have received them.
 *
 * Invariant: a write with a small result, in a session that retains little, is never rejected.
 */
export function checkRetainedBytes(node: RetainingNode, write: RetainedWrite): ErrorResult | undefined {
  const { machine } = node;
  const { user, sessionId, body, returnedBytes } = write;
  const ownBytes = machine.leaseWithoutKeys(sessionId)?.session?.resultBytes ?? 0;
  const isSmall = returnedBytes <= operationBounds.smallResultBytesMax && ownBytes < SESSION_RESERVED_BYTES;
  if (isSmall || body.kind === "revoke") return undefined;
  const bytes = machine.roughResultBytes;
  if (returnedBytes === 0 || bytes <= retainedBytesMax(node)) return machine.auth.checkResultShare(user);
  return {
    kind: "error",
    code: "SESSION_FULL",
    revision: 0,
    message: `sessions retain ${bytes} bytes of results for retries, and this node has no memory for more: try again, or read large values outside of writes`,
  };
}
