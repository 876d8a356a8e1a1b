import type { OperatedNode } from "./operations.ts";

/** Creates a fake node with only the members that a test uses. */
export function partialNode(parts: Partial<OperatedNode>): OperatedNode {
  return parts as OperatedNode;
}
