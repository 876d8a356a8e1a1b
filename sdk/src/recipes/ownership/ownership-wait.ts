import type { Listing } from "../../kv/outcome.js";
import { sequentialPath } from "../../kv/sequential-path.js";
import { retryTemporary } from "../../process/retry.js";
import { within } from "../../process/timeout.js";
import { waitForDeletion } from "./deletion-wait.js";
import type { Entered } from "./enter-queue.js";
import { etcdContenders } from "./etcd-contenders.js";
import { pauseForKeepAlive } from "./lapsed-session.js";
import { goneError } from "./own-entry.js";
import { decide, isUncontended, planChecks, type QueueCheck } from "./ownership-decision.js";
import { placeInQueue, type QueueEntry, type QueuePlace, readSince, retryPagedRead } from "./queue.js";
import type { QueueClient } from "./queue-client.js";
import { type QueueRules, Taken } from "./queue-rules.js";

/** A contender that has put its entry, and now waits. */
export interface Waiter {
  readonly client: QueueClient;
  readonly entered: Entered;
  readonly rules: QueueRules;
  /** Aborted on a timeout, a cancellation, the end of the session, or the deletion of the entry. */
  readonly signal: AbortSignal;
  /** Called before each wait for another contender. */
  readonly onWait: (() => void) | undefined;
  /**
   * Set if the server was asked to report the grant. Resolves with a revision at which the entry owned the
   * key, or with undefined if the server cannot report that.
   */
  readonly grant: Promise<number | undefined> | undefined;
}

/**
 * Resolves once the contender owns its key: no conflicting entry is ahead of its own, and its session is
 * known to be alive. Rejects if the entry is gone or the signal is aborted, and with Taken if a non-blocking
 * contender would have to wait. The caller then removes the entry.
 *
 * Two shortcuts need no read: the response to the put shows no conflict, or the server reports the grant.
 * Otherwise, and whenever the session may have expired (`lapsed`), the contender reads the queues itself. It
 * checks them one by one, and passes each once no conflicting entry is ahead of it there.
 */
export async function waitForOwnership(waiter: Waiter): Promise<void> {
  const { client, entered, rules, signal, onWait, grant } = waiter;
  const { entry } = entered;
  if (isUncontended(entered, rules) && !client.lapsed) return;

  // Each read must be at least as recent as this revision. The token is the revision of the contender's put.
  // It is undefined if a wait has met a compaction, when only a linearizable read is recent enough.
  let since: number | undefined = entry.token;
  if (grant !== undefined) {
    onWait?.();
    const grantedAt = await within(grant, `waiting for ${entry.key}`, { signal }, Number.POSITIVE_INFINITY);
    if (grantedAt !== undefined && !client.lapsed) return;
    since = grantedAt ?? since;
  }

  // The listing that came with the put replaces the first read, unless another wait has made it outdated.
  let front = grant === undefined ? (entered.others[0] ?? entered.front) : undefined;
  let check = planChecks(entered, rules);
  for (;;) {
    const place: QueuePlace = await readPlace(waiter, check, since, front);
    front = undefined;
    since = place.revision;
    const decision = decide(rules, check, place);
    switch (decision.kind) {
      case "owned":
        if (!client.lapsed) return;
        // The session may have expired and taken the entry with it, so repeat the last check.
        await pauseForKeepAlive(signal);
        break;
      case "gone":
        throw goneError(client, entry);
      case "wait":
        if (!rules.blocking) throw new Taken();
        onWait?.();
        since = await waitForDeletion(client, decision.path, place.revision, signal);
        if (decision.isOwnEntryGone) throw goneError(client, entry);
        // Other entries may still be ahead, so repeat the check.
        break;
      case "passed":
        check = decision.next;
        break;
      default:
        decision satisfies never;
    }
  }
}

/** Finds the contender's predecessor among the entries of one check. Retries until the signal is aborted. */
function readPlace(
  { client, entered: { entry }, signal }: Waiter,
  { kind, key }: QueueCheck,
  since: number | undefined,
  front: Listing | undefined,
): Promise<QueuePlace> {
  const { token } = entry;
  // In another queue, this is the place that an entry with the same token would have.
  const position: QueueEntry = { key, path: sequentialPath(key, token), token };
  if (kind === "etcdClients") return placeAmongEtcdClients(client, position, since, signal);
  return retryTemporary(() => placeInQueue(client, position, signal, since, front), signal);
}

async function placeAmongEtcdClients(
  client: QueueClient,
  { key, token }: QueueEntry,
  since: number | undefined,
  signal: AbortSignal,
): Promise<QueuePlace> {
  const options = { ...readSince(since), keysOnly: true, signal };
  const { entries, revision } = await retryPagedRead(() => etcdContenders(client, key, options), signal);
  // The entries are in the order of their creation, and the contender's own is never among them.
  const predecessor = entries.findLast(({ createRevision }) => createRevision < token);
  return { present: false, predecessor: predecessor?.path, revision };
}
