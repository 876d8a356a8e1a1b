import { formatClient } from "#common/client-info";
import { duration } from "../../errors/duration.js";
import type { LockContender, LockWait } from "../../errors/lock-wait.js";
import type { QuorateError } from "../../errors/quorate-error.js";
import { waitTimeout } from "../../errors/wait-timeout.js";
import { ownsAny } from "./owned-keys.js";
import type { QueueClient } from "./queue-client.js";
import { DETAILS_WAIT_MS, surveyQueues } from "./queue-survey.js";

/** The longest that a timeout waits for its explanation, in milliseconds, however distant the cluster is. */
const EXPLANATION_WAIT_MAX_MS = 1_000;

/** How long a cluster must not have responded for that to count as silence, in milliseconds. */
const SILENCE_MS = EXPLANATION_WAIT_MAX_MS;

/** The token of the call's entry, and how long the cluster took to confirm the entry. */
type Queued = { readonly token: number; readonly roundTripMs: number };

/**
 * Notes how far an acquisition has come, in order to explain its timeout.
 *
 * Invariant: it reads nothing before the timeout, and says `busy` only if the cluster confirms that.
 */
export class WaitAccount {
  #key = "";
  #queues: string[] = [];
  #sentAtMs = 0;
  #queued: Queued | undefined;

  /** Notes a request for `key`, which waits for `queues`. Returns the listener for its queue entry. */
  request(key: string, queues: string[]): (entry: { readonly token: number }) => void {
    this.#sentAtMs = performance.now();
    [this.#key, this.#queues, this.#queued] = [key, queues, undefined];
    return ({ token }) => {
      this.#queued = { token, roundTripMs: performance.now() - this.#sentAtMs };
    };
  }

  /** Builds the error for the timeout. `message` says what was not acquired. Never rejects. */
  async explain(client: QueueClient, message: string): Promise<QuorateError> {
    const failure = client.lastError(message);
    const [wait, why] = await this.#find(client, failure !== undefined);
    const which = wait.reason !== "busy" || message.startsWith(`${wait.key}:`) ? "" : `${wait.key} is `;
    return Object.assign(failure ?? waitTimeout(`${message}: ${which}${why}`), { wait });
  }

  /** Whether the cluster responds, although it has not confirmed the request. */
  async #responds(client: QueueClient): Promise<boolean> {
    if (performance.now() - this.#sentAtMs >= SILENCE_MS) return false;
    return surveyQueues(client.reader, this.#key, this.#queues, SILENCE_MS).then(Boolean, () => false);
  }

  async #find(client: QueueClient, hasFailed: boolean): Promise<[LockWait, string]> {
    const [key, queued] = [this.#key, this.#queued];
    if (hasFailed || (queued === undefined && !(await this.#responds(client))))
      return [{ reason: "no-response", key }, "no node responded"];
    if (queued === undefined) return [{ reason: "unknown", key }, "the request was still on its way"];
    const own = ownsAny(client, this.#queues) ? "another call of this client" : undefined;
    const waitMs = Math.min(DETAILS_WAIT_MS + 2 * queued.roundTripMs, EXPLANATION_WAIT_MAX_MS);
    const survey = await surveyQueues(client.reader, key, this.#queues, waitMs).catch(() => undefined);
    const others = survey?.contenders.filter(({ token }) => token !== queued.token) ?? [];
    if (
      survey === undefined ||
      !others.some(({ state, token }) => state === "holds" || token < queued.token)
    ) {
      const why = survey ? "its turn came too late" : "no node said who holds the lock";
      return [{ reason: "unknown", key }, own ? `held by ${own}` : `it was queued, but ${why}`];
    }
    const holding = others.filter(({ state }) => state === "holds").length;
    const [waiting, { isPartial }] = [others.length - holding, survey];
    const holder =
      survey.holder && survey.holder.token !== queued.token ? withoutName(survey.holder) : undefined;
    const atLeast = isPartial ? "at least " : "";
    const age = holder?.acquiredAt
      ? ` for ${duration(Math.max(0, Date.now() - Date.parse(holder.acquiredAt)))}`
      : "";
    const more = holding > 1 ? ` and by ${atLeast}${holding - 1} more` : "";
    const behind = waiting > 0 ? `, ${atLeast}${waiting} waiting` : "";
    // With several holders, the age may be that of another one than this client's.
    const why = `held by ${own ?? holderText(holder)}${own && more ? "" : age}${more}${behind}`;
    return [{ reason: "busy", key, holder, holding, waiting, isPartial }, why];
  }
}

/** A survey reads no values, which may be large or confidential. */
function withoutName({ name, ...holder }: LockContender): Omit<LockContender, "name"> {
  return holder;
}

function holderText({ client, detached, etcdLease }: Partial<LockContender> = {}): string {
  if (detached !== undefined) return `a detached lock (${duration(detached.remainingMs)} left)`;
  // A client chooses its own description, which must not add lines to a log or commands to a terminal.
  return (
    formatClient(client).replace(/\p{Cc}/gu, "?") ||
    (etcdLease ? `etcd lease ${etcdLease}` : "another caller")
  );
}
