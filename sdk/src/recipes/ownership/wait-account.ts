import { formatClient } from "#common/client-info";
import { duration } from "../../errors/duration.js";
import type { LockContender, LockWait } from "../../errors/lock-wait.js";
import type { QuorateError } from "../../errors/quorate-error.js";
import { waitTimeout } from "../../errors/wait-timeout.js";
import { abortWith } from "../../process/abort-listeners.js";
import { unlessAborted } from "../../process/timeout.js";
import { ownsAny } from "./owned-keys.js";
import type { QueueClient } from "./queue-client.js";
import { describeHolder, surveyQueues } from "./queue-survey.js";
import { described } from "./who.js";

/** The share of a timeout by which its explanation may delay the error. */
const EXPLANATION_SHARE = 0.1;
/** What the explanation of any timeout may take, in milliseconds: enough for its reads within a region. */
const EXPLANATION_MS_MIN = 50;
/** What no explanation may exceed, in milliseconds, however distant the cluster is. */
const EXPLANATION_MS_MAX = 1_000;

/**
 * How long a request must be unconfirmed for that to count as silence, in milliseconds. It is just under a
 * second, so that the result of that common timeout does not depend on the precision of timers.
 */
const SILENCE_MS = 900;

/**
 * Notes how far an acquisition has come, in order to explain its timeout.
 *
 * Invariant: it reads nothing before the timeout, and says `busy` only if the cluster confirms that.
 */
export class WaitAccount {
  #key = "";
  #queues: string[] = [];
  #sentAtMs = 0;
  /** The token of the call's entry, once the cluster has confirmed it. */
  #token: number | undefined;

  /** Notes a request for `key`, which waits for `queues`. Returns the listener for its queue entry. */
  request(key: string, queues: string[]): (entry: { readonly token: number }) => void {
    this.#sentAtMs = performance.now();
    [this.#key, this.#queues, this.#token] = [key, queues, undefined];
    return ({ token }) => {
      this.#token = token;
    };
  }

  /**
   * Builds the error for a timeout of `timeoutMs`, from what it learns within a share of that time and before
   * `signal` is aborted. `message` says what was not acquired. Never rejects.
   */
  async explain(
    client: QueueClient,
    message: string,
    timeoutMs: number,
    signal: AbortSignal | undefined,
  ): Promise<QuorateError> {
    const failure = client.lastError(message);
    const stop = new AbortController();
    const forget = signal && abortWith(stop, [signal]);
    const limitMs = Math.min(Math.max(EXPLANATION_SHARE * timeoutMs, EXPLANATION_MS_MIN), EXPLANATION_MS_MAX);
    // Not a Deadline, which would extend itself in a busy process.
    const timer = setTimeout(() => stop.abort(), limitMs);
    const [wait, why] = await this.#find(client, failure !== undefined, stop.signal);
    clearTimeout(timer);
    forget?.();
    const which = wait.reason !== "busy" || message.startsWith(`${wait.key}:`) ? "" : `${wait.key} is `;
    return Object.assign(failure ?? waitTimeout(`${message}: ${which}${why}`), { wait });
  }

  async #find(client: QueueClient, hasFailed: boolean, stop: AbortSignal): Promise<[LockWait, string]> {
    const [key, ownToken] = [this.#key, this.#token];
    const isSilent = ownToken === undefined && performance.now() - this.#sentAtMs >= SILENCE_MS;
    if (hasFailed || isSilent) return [{ reason: "no-response", key }, "no node responded"];
    if (ownToken === undefined) return [{ reason: "unknown", key }, "no node had confirmed the request yet"];
    const own = ownsAny(client, this.#queues) ? "another call of this client" : undefined;
    // The reads are shared with calls that may have more time, so this call only stops waiting for them.
    const inTime = <T>(read: Promise<T>) => unlessAborted(read, stop).catch(() => undefined);
    const survey = await inTime(surveyQueues(client.reader, key, this.#queues, EXPLANATION_MS_MAX));
    const others = survey?.contenders.filter(({ token }) => token !== ownToken) ?? [];
    if (survey === undefined || !others.some(({ state, token }) => state === "holds" || token < ownToken)) {
      const why = survey ? "its turn came too late" : "no node said in time who holds the lock";
      return [{ reason: "unknown", key }, own ? `held by ${own}` : `it was queued, but ${why}`];
    }
    const holding = others.filter(({ state }) => state === "holds").length;
    const [waiting, { isPartial }] = [others.length - holding, survey];
    const oldest = survey.holder?.token === ownToken ? undefined : survey.holder;
    const details = oldest && (await inTime(describeHolder(client.reader, oldest, EXPLANATION_MS_MAX)));
    const holder = oldest && withoutName(details ?? described(oldest));
    const atLeast = isPartial ? "at least " : "";
    const more = holding > 1 ? ` and by ${atLeast}${holding - 1} more` : "";
    const behind = waiting > 0 ? `, ${atLeast}${waiting} waiting` : "";
    const why = `held by ${own ?? holderText(holder)}${more}${behind}`;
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
