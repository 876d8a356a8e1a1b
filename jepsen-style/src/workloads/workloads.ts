import { appendWorkload } from "./append.ts";
import { bankWorkload } from "./bank.ts";
import { configWorkload } from "./config.ts";
import { counterWorkload } from "./counter.ts";
import { electionWorkload } from "./election.ts";
import { guestsWorkload } from "./guests.ts";
import { leaseWorkload } from "./lease.ts";
import { listAppendWorkload } from "./list-append.ts";
import { lockWorkload } from "./lock.ts";
import { orderWorkload } from "./order.ts";
import { partitionWorkload } from "./partition.ts";
import { queueWorkload } from "./queue.ts";
import { registerWorkload } from "./register.ts";
import { rightsWorkload } from "./rights.ts";
import { semaphoreWorkload } from "./semaphore.ts";
import { setWorkload } from "./set.ts";
import { subtreeWorkload } from "./subtree.ts";
import { watchWorkload } from "./watch.ts";
import type { Workload } from "./workload.ts";

/** Every workload. */
export const WORKLOADS: readonly Workload[] = [
  registerWorkload,
  appendWorkload,
  listAppendWorkload,
  setWorkload,
  counterWorkload,
  orderWorkload,
  lockWorkload,
  semaphoreWorkload,
  electionWorkload,
  partitionWorkload,
  queueWorkload,
  leaseWorkload,
  bankWorkload,
  configWorkload,
  watchWorkload,
  subtreeWorkload,
  rightsWorkload,
  guestsWorkload,
];
