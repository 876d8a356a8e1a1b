import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";
import type { Writer } from "../writer.ts";
import type { Lease, LeaseTable } from "./lease.ts";

/**
 * Ends a lease and deletes its keys, in steps. Keys are deleted in order, since every node must make the same
 * changes. The lease is removed first, because keepalives are served between the steps and must see it as
 * ended.
 */
export function* endLease(lease: Lease, leases: LeaseTable, writer: Writer, budget: StepBudget): Steps<void> {
  if (budget.yieldsBefore(1 + (lease.session?.results.size ?? 0))) yield;
  leases.remove(lease);
  // The lease is already removed, so deletes do not modify its key set during this iteration.
  for (const key of lease.keys()) {
    if (budget.yieldsBefore(1)) yield;
    writer.deleteKey(key);
  }
}
