import { withOwners, withTimes } from "#common/recipes/contender-details";
import {
  type Contender,
  innerQueueWarning,
  type QueueRead,
  readContenders,
} from "#common/recipes/lock-contenders";
import type { LockContender } from "../../errors/lock-wait.ts";
import type { HistoryOptions } from "../../kv/history.ts";
import type { LeaseStatusOptions } from "../../lease/leases.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { timeLeft } from "../../process/time-left.ts";
import { throwIfAborted } from "../../process/timeout.ts";
import { warn } from "../../process/warning.ts";
import type { ContenderReader } from "./recipe-client.ts";

/** The holders and waiters of a lock, semaphore or election. */
export interface LockContenders {
  /** The holders, oldest first. */
  readonly holders: readonly LockContender[];
  /** The waiters, in the order of the queue. */
  readonly waiters: readonly LockContender[];
}

/** The clients that have warned of an inner queue. A program may poll `who`, so each warns once. */
const warnedClients = new WeakSet<ContenderReader>();

/** Reads the holders and waiters of `key`; see `Quorate.who`. */
export async function who(
  client: ContenderReader,
  key: string,
  options: CallOptions,
): Promise<LockContenders> {
  const [{ signal }, left] = [options, timeLeft(options)];
  const reader = boundReader(client, () => ({ ...left(), signal }));
  const { contenders, revision } = await readContenders(reader, key, {});
  const warning = innerQueueWarning(key, contenders);
  if (warning !== undefined && !warnedClients.has(client)) {
    warnedClients.add(client);
    warn("QUORATE_AMBIGUOUS_LOCK_KEY", `who: ${warning}`);
  }
  const all = (await withTimes(reader, await withOwners(reader, contenders), revision, {})).map(described);
  // An aborted read of the times only leaves them out.
  throwIfAborted(`who ${key}`, signal);
  return {
    holders: all.filter(({ state }) => state === "holds"),
    waiters: all.filter(({ state }) => state === "waits"),
  };
}

/** Converts a contender, with the details that are known of it, to its public form. */
export function described(contender: Contender & Partial<LockContender>): LockContender {
  const { key, kind, entry, ...known } = contender;
  return { client: undefined, queuedAt: null, acquiredAt: null, ...known };
}

/** Gives each read of a reader the options that `left` returns at that time. */
function boundReader(client: ContenderReader, left: () => CallOptions) {
  return {
    list: (path: string, options: QueueRead) => client.list(path, { ...options, ...left() }),
    leaseStatus: (id: number, options?: LeaseStatusOptions) =>
      client.leaseStatus(id, { ...options, ...left() }),
    leases: () => client.leases(left()),
    history: (path: string, options: HistoryOptions) => client.history(path, { ...options, ...left() }),
  };
}
