import type { NodeInputs } from "./node/assembly.ts";
import { Node } from "./node/node.ts";
import { CorruptData, UnusableDataDirectory } from "./storage/errors.ts";
import { findOsError } from "./storage/os-error.ts";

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
