import {
  claimOf,
  deliveriesOf,
  interruptionsOf,
  type MessageLocation,
  messageOfClaim,
  type QueuePaths,
} from "#common/recipes/message-queues";
import { bounds } from "../../bounds.ts";
import type { ClusterClock } from "../../cluster/cluster-clock.ts";
import { SessionExpired } from "../../errors/quorate-error.ts";
import { compare } from "../../kv/compare.ts";
import { op } from "../../kv/op.ts";
import { abortWith, onceAborted } from "../../process/abort-listeners.ts";
import { retryTemporary } from "../../process/retry.ts";
import { untilDeadline } from "../../process/timeout.ts";
import type { WatchEvent } from "../../watch/watch-event.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";
import { type Claim, giveBack } from "./claim.ts";
import { MessageScanner, type ScanContext } from "./message-scanner.ts";

/**
 * Cap on the count of consecutive races lost to other clients. The higher the count, the further down the
 * queue receivers pick a message.
 */
const MISSES_MAX = 8;

/** A caller that waits for a message. */
interface Receiver {
  readonly signal: AbortSignal;
  /** Delivers a claim. Returns false if the receiver is no longer waiting. */
  readonly take: (claim: Claim) => boolean;
  readonly fail: (reason: unknown) => void;
}

/**
 * Claims messages for all of a session's receivers on one queue. Independent receivers would all race for the
 * first message, and each would scan past the others' claims.
 */
export class Claimant {
  readonly #client: RecipeClient;
  readonly #paths: QueuePaths;
  readonly #clock: ClusterClock;
  readonly #scanner = new MessageScanner();
  /** The waiting receivers, in arrival order. */
  readonly #waiting = new Set<Receiver>();
  /** Aborted when the last receiver stops waiting; undefined while idle. */
  #noReceivers: AbortController | undefined;
  /** The number of consecutive claim races lost to other clients. */
  #misses = 0;

  constructor(client: RecipeClient, paths: QueuePaths, clock: ClusterClock) {
    this.#clock = clock;
    this.#client = client;
    this.#paths = paths;
  }

  /**
   * Waits for a message and locks it for this receiver. If the signal is aborted, rejects and releases any
   * lock that was being acquired.
   */
  next(signal: AbortSignal): Promise<Claim> {
    return new Promise((resolve, reject) => {
      let forget = (): void => undefined;
      const end = (settle: () => void): boolean => {
        if (!this.#waiting.delete(receiver)) return false;
        forget();
        if (this.#waiting.size === 0) this.#noReceivers?.abort();
        settle();
        return true;
      };
      const receiver: Receiver = {
        signal,
        take: (claim) => end(() => resolve(claim)),
        fail: (reason) => end(() => reject(reason)),
      };
      this.#waiting.add(receiver);
      forget = onceAborted(signal, () => receiver.fail(signal.reason));
      if (this.#noReceivers === undefined) void this.#serve();
    });
  }

  async #serve(): Promise<void> {
    while (this.#waiting.size > 0) {
      this.#noReceivers = new AbortController();
      const { signal } = this.#noReceivers;
      try {
        while (!signal.aborted) await this.#round(signal);
      } catch (error) {
        // Receivers that arrived after the abort must not fail.
        if (!signal.aborted) for (const receiver of [...this.#waiting]) receiver.fail(error);
      }
    }
    this.#noReceivers = undefined;
  }

  async #round(signal: AbortSignal): Promise<void> {
    const [client, paths, clock] = [this.#client, this.#paths, this.#clock];
    const jumped = clock.nextJump;
    const reach = (receivers: number): number => receivers * (1 + 2 * this.#misses);
    const { free, revision, dueMs } = await retryTemporary(
      () => this.#scanner.findUnclaimed({ client, paths, clock, signal }, reach(this.#waiting.size)),
      signal,
    );
    signal.throwIfAborted();
    if (free.length === 0) {
      this.#misses = 0;
      await waitForMessage({ client, paths, clock, signal }, revision + 1, dueMs, jumped);
      return;
    }
    const receivers = [...this.#waiting].slice(0, free.length);
    // Pick the first messages or, after lost races, random ones further down the queue.
    const spare = Math.min(free.length, reach(receivers.length)) - receivers.length;
    const first = Math.floor(Math.random() * (spare + 1));
    const places = free.slice(first, first + receivers.length);
    const missed = await Promise.all(
      places.map(async (place, at) => {
        const receiver = receivers[at];
        return receiver !== undefined && !(await this.#claim(receiver, place));
      }),
    );
    this.#misses = missed.includes(true) ? Math.min(MISSES_MAX, this.#misses + 1) : 0;
  }

  /** Returns false if another client claimed the message first. */
  async #claim(receiver: Receiver, place: MessageLocation): Promise<boolean> {
    const { signal } = receiver;
    try {
      const claim = await retryTemporary(() => claimOrGiveBack(this.#client, place, signal), signal);
      if (claim === undefined) return false;
      if (!receiver.take(claim)) void giveBack(this.#client, claim, "unseen");
    } catch (error) {
      receiver.fail(error);
    }
    return true;
  }
}

/** Claims a message; undefined if another client claimed it first. */
async function claimOrGiveBack(
  client: RecipeClient,
  place: MessageLocation,
  signal: AbortSignal,
): Promise<Claim | undefined> {
  // No timeout: a claim abandoned with an unknown outcome could block the message for all receivers.
  const claiming = claimPlace(client, place, signal);
  const late = (): SessionExpired => new SessionExpired(`${place.path}: not claimed`);
  try {
    return await untilDeadline(claiming, Number.POSITIVE_INFINITY, late, signal);
  } catch (error) {
    claiming.then(
      (claim) => (claim === undefined ? undefined : giveBack(client, claim, "unseen")),
      () => undefined,
    );
    throw error;
  }
}

async function claimPlace(
  client: RecipeClient,
  place: MessageLocation,
  withdraw: AbortSignal,
): Promise<Claim | undefined> {
  const { path } = place;
  const outcome = await client.txn(
    {
      compares: [compare.exists(path), compare.missing(claimOf(path), { recursive: true })],
      then: [
        op.get(path),
        op.put(claimOf(path), "", { sequential: true, lease: "session" }),
        op.put(deliveriesOf(path), "", { returnPrevious: true }),
        op.get(interruptionsOf(path)),
      ],
      // Allow this write to exceed the quota slightly. Otherwise a queue at its quota could never be drained.
      usesReserve: true,
    },
    { timeoutMs: Number.POSITIVE_INFINITY, withdraw },
  );
  const [read, put, counted, interrupted] = outcome.results;
  if (!outcome.succeeded || read?.kind !== "get" || read.entry === undefined) return undefined;
  if (put?.kind !== "put" || counted?.kind !== "put" || interrupted?.kind !== "get") return undefined;
  const [deliveries, interruptions] = [counted.previous, interrupted.entry];
  return {
    place,
    entry: read.entry,
    token: outcome.revision,
    attempt: place.deliveries + (deliveries?.version ?? 0) + 1,
    interruptions: place.interruptions + (interruptions?.version ?? 0),
    followsInterruption: (interruptions?.modRevision ?? 0) > (deliveries?.modRevision ?? 0),
  };
}

/** Resolves when a message may have become available, or the clock needs to be checked again. */
async function waitForMessage(
  { client, paths, clock, signal }: ScanContext,
  fromRevision: number,
  dueMs: number,
  jumped: AbortSignal,
): Promise<void> {
  const wake = new AbortController();
  const forget = abortWith(wake, [signal, jumped]);
  // Rounded up, since a timer that fires too early costs another scan.
  const leftMs = Math.min(bounds.clockRefreshMs, Math.max(0, Math.ceil(dueMs - clock.nowMs)));
  const timer = dueMs === Number.POSITIVE_INFINITY ? undefined : setTimeout(() => wake.abort(), leftMs);
  const unservedTimeoutMs = Number.POSITIVE_INFINITY;
  const options = { recursive: true, fromRevision, signal: wake.signal, unservedTimeoutMs } as const;
  try {
    let gone = "";
    for await (const event of client.watch(paths.messages, options)) {
      if (event.kind === "delete" && paths.place(event.path) !== undefined) gone = event.path;
      else if (freesMessage(event, paths, gone)) return;
    }
  } catch (error) {
    signal.throwIfAborted();
    const isCompacted = error instanceof Error && "code" in error && error.code === "COMPACTED";
    if (!wake.signal.aborted && !isCompacted) throw error;
  } finally {
    forget();
    clearTimeout(timer);
  }
}

/**
 * Whether the event makes a message available: a message was added, or a receiver's claim was deleted while
 * its message remains. If both are deleted, the message's event comes first.
 */
function freesMessage({ kind, path }: WatchEvent, paths: QueuePaths, gone: string): boolean {
  if (kind === "put") return paths.place(path) !== undefined;
  const message = messageOfClaim(path);
  return message !== undefined && message !== gone;
}
