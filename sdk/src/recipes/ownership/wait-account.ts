import { formatClient } from "#common/client-info";
import { duration } from "../../errors/duration.ts";
import type { LockContender, LockWait } from "../../errors/lock-wait.ts";
import type { QuorateError } from "../../errors/quorate-error.ts";
import { waitTimeout } from "../../errors/wait-timeout.ts";
import { abortWith } from "../../process/abort-listeners.ts";
import { after, type LongTimer } from "../../process/long-timer.ts";
import { unlessAborted } from "../../process/timeout.ts";
import { ownsAny } from "./owned-keys.ts";
import { describeHolder, type QueueSurvey, surveyQueues } from "./queue-survey.ts";
import type { RecipeClient } from "./recipe-client.ts";
import { described } from "./who.ts";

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

/** The time to allow for a read of the queue, as a multiple of the time that the call's entry took. */
const SURVEY_ROUND_TRIPS = 2;

/**
 * Notes how far an acquisition has come, in order to explain its timeout.
 *
 * Invariant: it says `busy` only if the cluster confirms that. It reads nothing before the timeout, unless
 * the cluster is too distant to respond afterwards; then it starts less than `EXPLANATION_MS_MAX` earlier.
 */
export class WaitAccount {
  readonly #client: RecipeClient;
  readonly #deadlineMs: number;
  /** By how long the explanation may delay the error. */
  readonly #allowanceMs: number;
  #key = "";
  #queues: string[] = [];
  #sentAtMs = 0;
  /** The token of the call's entry, once the cluster has confirmed it. */
  #token: number | undefined;
  #earlyStart: LongTimer | undefined;
  /** The queue shortly before the deadline. It is used if no later read completes in time. */
  #earlySurvey: QueueSurvey | undefined;

  constructor(client: RecipeClient, timeoutMs = Number.POSITIVE_INFINITY) {
    this.#client = client;
    this.#deadlineMs = performance.now() + timeoutMs;
    const shareMs = EXPLANATION_SHARE * timeoutMs;
    this.#allowanceMs = Math.min(Math.max(shareMs, EXPLANATION_MS_MIN), EXPLANATION_MS_MAX);
  }

  /** Notes a request for `key`, which waits for `queues`. Returns the listener for its queue entry. */
  request(key: string, queues: string[]): (entry: { readonly token: number }) => void {
    this.cancel();
    this.#sentAtMs = performance.now();
    [this.#key, this.#queues, this.#token, this.#earlySurvey] = [key, queues, undefined, undefined];
    return ({ token }) => {
      this.#planEarlySurvey(performance.now() - this.#sentAtMs);
      this.#token = token;
    };
  }

  /** Cancels a read that has not started, because the request has ended. */
  cancel(): void {
    this.#earlyStart?.cancel();
  }

  #planEarlySurvey(roundTripMs: number): void {
    const leadMs = Math.min(SURVEY_ROUND_TRIPS * roundTripMs, EXPLANATION_MS_MAX) - this.#allowanceMs;
    if (leadMs <= 0) return;
    const key = this.#key;
    this.#earlyStart = after(Math.max(this.#deadlineMs - leadMs - performance.now(), 0), async () => {
      const survey = await this.#survey().catch(() => undefined);
      // `lockAll` may have moved on to its next key.
      if (key === this.#key) this.#earlySurvey = survey;
    });
  }

  #survey(): Promise<QueueSurvey> {
    return surveyQueues(this.#client.reader, this.#key, this.#queues, EXPLANATION_MS_MAX);
  }

  /**
   * Builds the error for the timeout, from what it learns within its allowance and before `signal` is
   * aborted. `message` says what was not acquired. Never rejects.
   */
  async explain(message: string, signal: AbortSignal | undefined): Promise<QuorateError> {
    const failure = this.#client.lastError(message);
    const stop = new AbortController();
    const forget = signal && abortWith(stop, [signal]);
    // Not a Deadline, which would extend itself in a busy process.
    const timer = setTimeout(() => stop.abort(), this.#allowanceMs);
    const [wait, why] = await this.#find(failure !== undefined, stop.signal);
    clearTimeout(timer);
    forget?.();
    const which = wait.reason !== "busy" || message.startsWith(`${wait.key}:`) ? "" : `${wait.key} is `;
    return Object.assign(failure ?? waitTimeout(`${message}: ${which}${why}`), { wait });
  }

  async #find(hasFailed: boolean, stop: AbortSignal): Promise<[LockWait, string]> {
    const [client, key, ownToken] = [this.#client, this.#key, this.#token];
    const isSilent = ownToken === undefined && performance.now() - this.#sentAtMs >= SILENCE_MS;
    if (hasFailed || isSilent) return [{ reason: "no-response", key }, "no node responded"];
    if (ownToken === undefined) return [{ reason: "unknown", key }, "no node had confirmed the request yet"];
    const own = ownsAny(client, this.#queues) ? "another call of this client" : undefined;
    // The reads are shared with calls that may have more time, so this call only stops waiting for them.
    const inTime = <T>(read: Promise<T>) => unlessAborted(read, stop).catch(() => undefined);
    const survey = (await inTime(this.#survey())) ?? this.#earlySurvey;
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
