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
 * Rejects a session's write that returns stored values while retained results take much of the free memory.
 * Their replicated limit is the same for every cluster, and more than a small node has.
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
