import { appendWorkload } from "./append.js";
import { bankWorkload } from "./bank.js";
import { configWorkload } from "./config.js";
import { counterWorkload } from "./counter.js";
import { electionWorkload } from "./election.js";
import { guestsWorkload } from "./guests.js";
import { leaseWorkload } from "./lease.js";
import { listAppendWorkload } from "./list-append.js";
import { lockWorkload } from "./lock.js";
import { orderWorkload } from "./order.js";
import { partitionWorkload } from "./partition.js";
import { queueWorkload } from "./queue.js";
import { registerWorkload } from "./register.js";
import { rightsWorkload } from "./rights.js";
import { semaphoreWorkload } from "./semaphore.js";
import { setWorkload } from "./set.js";
import { subtreeWorkload } from "./subtree.js";
import { watchWorkload } from "./watch.js";
import type { Workload } from "./workload.js";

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
