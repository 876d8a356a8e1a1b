import { formatClient } from "#common/client-info";
import { duration } from "../../errors/duration.js";
import type { LockContender, LockWait } from "../../errors/lock-wait.js";
import type { QuorateError } from "../../errors/quorate-error.js";
import { waitTimeout } from "../../errors/wait-timeout.js";
import { ownsAny } from "./owned-keys.js";
import type { QueueEntry } from "./queue.js";
import type { QueueClient } from "./queue-client.js";
import { DETAILS_WAIT_MS, type Survey, surveyQueues } from "./queue-survey.js";

/** The longest that a timeout waits for its explanation, in milliseconds, however distant the cluster is. */
const EXPLANATION_WAIT_MAX_MS = 1_000;

/**
 * Notes how far an acquisition has come, in order to explain its timeout.
 *
 * Invariant: it reads nothing before the timeout, and says `busy` only if the cluster confirms that.
 */
export class WaitAccount {
  readonly #client: QueueClient;
  #key = "";
  #queues: readonly string[] = [];
  /** The token of the call's entry, and how long the cluster took to confirm the entry. */
  #queued: { readonly token: number; readonly roundTripMs: number } | undefined;

  constructor(client: QueueClient) {
    this.#client = client;
  }

  /** Notes a request for `key`, which waits for `queues`. Returns the listener for its queue entry. */
  request(key: string, queues: readonly string[]): (entry: QueueEntry) => void {
    const sentAtMs = performance.now();
    this.#key = key;
    this.#queues = queues;
    this.#queued = undefined;
    return ({ token }) => {
      this.#queued = { token, roundTripMs: performance.now() - sentAtMs };
    };
  }

  /** Builds the error for the timeout. `message` says what was not acquired. Never rejects. */
  async explain(message: string): Promise<QuorateError> {
    const [client, key, queued] = [this.#client, this.#key, this.#queued];
    const failure = client.lastError(message);
    const silent: LockWait = { reason: "no-response", key };
    if (failure !== undefined) return Object.assign(failure, { wait: silent });
    const error = (wait: LockWait, why: string): QuorateError =>
      Object.assign(waitTimeout(`${message}: ${why}`), { wait });
    if (queued === undefined) return error(silent, "no node responded");
    const isOwn = ownsAny(client, this.#queues);
    const own = isOwn ? "; another call of this client holds it" : "";
    const waitMs = Math.min(DETAILS_WAIT_MS + 2 * queued.roundTripMs, EXPLANATION_WAIT_MAX_MS);
    let survey: Survey;
    try {
      survey = await surveyQueues(client.reader, key, this.#queues, waitMs);
    } catch {
      return error({ reason: "unknown", key }, `it was queued, but no node said who holds the lock${own}`);
    }
    const others = survey.contenders.filter(({ token }) => token !== queued.token);
    if (!others.some(({ state, token }) => state === "holds" || token < queued.token)) {
      return error({ reason: "unknown", key }, "it was queued, and its turn came too late");
    }
    const holding = others.filter(({ state }) => state === "holds").length;
    const waiting = others.length - holding;
    const { isPartial } = survey;
    const holder = survey.holder?.token === queued.token ? undefined : survey.holder;
    const atLeast = isPartial ? "at least " : "";
    const more = holding > 1 ? ` and by ${atLeast}${holding - 1} more` : "";
    const by = isOwn && holding === 1 ? "another call of this client" : holderText(holder);
    const held = `${message.startsWith(`${key}:`) ? "" : `${key} is `}held by ${by}${ageText(holder)}${more}`;
    const wait: LockWait = {
      reason: "busy",
      key,
      holder: holder && withoutName(holder),
      holding,
      waiting,
      isPartial,
    };
    return error(
      wait,
      `${held}${waiting > 0 ? `, ${atLeast}${waiting} waiting` : ""}${holding === 1 ? "" : own}`,
    );
  }
}

/** A survey reads no values, which may be large or confidential. */
function withoutName({ name: _, ...holder }: LockContender): Omit<LockContender, "name"> {
  return holder;
}

function holderText(holder: LockContender | undefined): string {
  if (holder === undefined) return "another caller";
  const { client, detached, etcdLease } = holder;
  // A client chooses its own description, which must not add lines to a log or commands to a terminal.
  return (
    formatClient(client).replace(/\p{Cc}/gu, "?") ||
    (detached && `a detached lock (${duration(detached.remainingMs)} left)`) ||
    (etcdLease === undefined ? "another caller" : `etcd lease ${etcdLease}`)
  );
}

function ageText(holder: LockContender | undefined): string {
  const since = holder?.acquiredAt;
  return since ? ` for ${duration(Math.max(0, Date.now() - Date.parse(since)))}` : "";
}
