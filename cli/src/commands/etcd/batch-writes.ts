import type { QuorateErrorCode } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { hasCode } from "../../errors/has-code.ts";
import { nameOfBytes } from "../keys/foreign-names.ts";
import type { EtcdChange } from "./etcd-watch.ts";

const batchErrorCodes: readonly QuorateErrorCode[] = [
  ...(["TOO_LARGE", "INVALID_ARGUMENT", "PERMISSION_DENIED", "QUOTA_EXCEEDED", "SPACE_EXCEEDED"] as const),
];

const etcdBatchErrors = /request is too large|larger than max|too many operations|permission denied/;

/** Whether the size of a batch, or one of its keys, may have caused the error. */
function mayBeCausedByBatch(error: unknown): boolean {
  if (error instanceof CommandFailure) return etcdBatchErrors.test(error.message);
  return batchErrorCodes.some((code) => hasCode(error, code));
}

/**
 * Writes a batch, splitting it in half if the store rejects it, since both stores have configurable limits.
 * `isLast` is true for the final part.
 * @throws CommandFailure that names the key, if a batch with a single change is rejected.
 */
export async function writeBatch(
  batch: readonly EtcdChange[],
  write: (part: readonly EtcdChange[], isLast: boolean) => Promise<void>,
  isLast = true,
): Promise<void> {
  try {
    await write(batch, isLast);
  } catch (error) {
    const [first, second] = batch;
    if (first === undefined || !mayBeCausedByBatch(error)) throw error;
    if (second === undefined) throw await failureOf(first, error);
    const middle = batch.length >> 1;
    await writeBatch(batch.slice(0, middle), write, false);
    await writeBatch(batch.slice(middle), write, isLast);
  }
}

async function failureOf({ key, value }: EtcdChange, cause: unknown): Promise<CommandFailure> {
  const { exitCodeOf } = await import("../../errors/cluster-error.ts");
  const name = nameOfBytes(Buffer.from(key));
  const change = value === undefined ? `delete ${name}` : `copy ${name} (${value.length} bytes)`;
  const reason = cause instanceof Error ? cause.message : String(cause);
  const advice = hasCode(cause, "TOO_LARGE") ? "; raise --value-bytes-max on this cluster's nodes" : "";
  return new CommandFailure(exitCodeOf(cause), `cannot ${change}: ${reason}${advice}`, { cause });
}
