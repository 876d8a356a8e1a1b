import { processWide } from "../process/process-wide.ts";

/** The nodes to which a client sends its requests. */
export interface GrantTarget {
  readonly endpoints: readonly string[];
}

/**
 * The sessions and leases that this process has requested and will renew, but whose IDs it does not know yet.
 * `advance` of a test cluster waits for them, because it could not tell them from abandoned ones.
 */
const pendingGrants = processWide("pending-grants", new Set<GrantTarget>());

/** Settles like `granting`, which must have started the renewals by the time that it resolves. */
export function whileGranting<Result>(
  { endpoints }: GrantTarget,
  granting: Promise<Result>,
): Promise<Result> {
  const pending = { endpoints };
  pendingGrants.add(pending);
  return granting.finally(() => pendingGrants.delete(pending));
}
