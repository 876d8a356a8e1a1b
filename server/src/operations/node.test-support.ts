import type { OperatedNode } from "./operations.js";

/** A node that has only the parts that a test uses. */
export function partialNode(parts: Partial<OperatedNode>): OperatedNode {
  return parts as OperatedNode;
}
