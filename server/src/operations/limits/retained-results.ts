import { bounds } from "../../bounds.js";
import type { ErrorResult, StateMachine, StoredCost } from "../../state-machine/index.js";

/**
 * The fraction of free memory that retained results may use. Each result is also copied for its response and
 * whenever its session is written.
 */
const FREE_MEMORY_SHARE = 1 / 4;

interface RetainingNode {
  readonly machine: Pick<StateMachine, "roughResultBytes">;
  readonly memory: { readonly freeBytes: number };
}

/**
 * Rejects a session's write that returns stored values if the results kept for retries already use too much
 * of this node's free memory. The cluster-wide limit on those results is fixed, and may exceed a small node's
 * memory.
 */
export function refusalOfRetaining(
  node: RetainingNode,
  { returnedBytes }: StoredCost,
): ErrorResult | undefined {
  const bytes = node.machine.roughResultBytes;
  if (
    returnedBytes === 0 ||
    bytes <= bounds.sessionResultBytesMax ||
    bytes < FREE_MEMORY_SHARE * node.memory.freeBytes
  )
    return undefined;
  return {
    kind: "error",
    code: "SPACE_EXCEEDED",
    revision: 0,
    message: `sessions retain ${bytes} bytes of results for retries, and this node has no memory for more: acknowledge results, or read large values outside of writes`,
  };
}
