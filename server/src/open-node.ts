import type { NodeInputs } from "./node/assembly.js";
import { Node } from "./node/node.js";
import { CorruptData, UnusableDataDirectory } from "./storage/errors.js";
import { findOsError } from "./storage/os-error.js";

/**
 * Opens the node from its data directory. Errors other than recognized ones and operating system errors are
 * reported as data corruption.
 */
export function openNode(setting: NodeInputs): Node {
  try {
    return Node.open(setting);
  } catch (cause) {
    if (cause instanceof UnusableDataDirectory || findOsError(cause) !== undefined) throw cause;
    const problem = cause instanceof Error ? cause.message : String(cause);
    throw new CorruptData(
      `${setting.directory.path} is damaged: ${problem}. Its node must not be started on it again: see \`quorate runbook damaged-data-directory\``,
      { cause },
    );
  }
}
