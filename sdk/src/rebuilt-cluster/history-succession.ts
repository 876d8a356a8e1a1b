import { bounds } from "../bounds.ts";
import { HistoryChanged } from "../errors/quorate-error.ts";
import { jitteredMs } from "../process/backoff.ts";
import { pauseUnlessAborted } from "../process/retry.ts";
import { warn } from "../process/warning.ts";

/** How many probes must find only another history before it is followed, and the pause between them. */
const PROBES = 3;
const PROBE_PAUSE_MS = 1_000;

/** The dependencies of {@link HistorySuccession}. */
interface SuccessionParts<Client> {
  /** The client's own history ID. */
  readonly history: { readonly id: string };
  /** Sends a request that any node of the client's own history can serve. */
  readonly reachNode: () => Promise<unknown>;
  /** Sends a request that only a leader of the client's own history can serve. */
  readonly reachLeader: () => Promise<unknown>;
  /** Creates a client for the same endpoints, which is not bound to a history yet. */
  readonly create: () => Client;
  /** Binds a new client to the cluster that responds, and resolves with whether it may be followed. */
  readonly admits: (candidate: Client) => Promise<boolean>;
  /** Asks any node whether it is still of the `rejected` history, and still must not be followed. */
  readonly stillRejects: (rejected: string | undefined) => Promise<boolean>;
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
}

/**
 * Decides when a client's readers and registrations move to a new history. They use a second client there, so
 * that no revision, lease or token of the first one reaches that history.
 *
 * Invariant: they move only while no node of the client's own history responds, and only to a cluster that
 * the client `admits`. They move back when their own history has a leader again. So a foreign cluster cannot
 * keep them, nor can a leftover member recall them. Every move and every rejected cluster causes a warning.
 */
export class HistorySuccession<Client extends { historyId: string | undefined; close(): Promise<void> }> {
  readonly #parts: SuccessionParts<Client>;
  #successor: Client | undefined;
  #deciding: Promise<boolean> | undefined;
  /** The history ID that was last rejected. */
  #rejected: string | undefined;
  #rechecking: Promise<boolean> | undefined;
  #leaderProbe: "pending" | "reached" | "failed" = "failed";
  #recheckPauseMs: number = bounds.historyRecheckMs;
  #returnCheck: NodeJS.Timeout | undefined;

  constructor(parts: SuccessionParts<Client>) {
    this.#parts = parts;
  }

  /** The client of the new history, if there is one. It is closed when the first history returns. */
  get successor(): Client | undefined {
    return this.#successor;
  }

  /**
   * Creates the successor if probes confirm what `error` reports. Resolves with true if they confirm it, but
   * the other cluster must not be followed. Never rejects.
   */
  consider(error: HistoryChanged): Promise<boolean> {
    this.#deciding ??= this.#decide(error).finally(() => {
      this.#deciding = undefined;
    });
    return this.#deciding;
  }

  /**
   * After a rejection, resolves once another attempt may succeed, or `isWanted` is false. A cluster that was
   * replaced for good is rejected for as long as the client runs, so all callers share one slow, cheap check.
   */
  async outwaitRejection(isWanted: () => boolean): Promise<void> {
    while (isWanted() && !this.#parts.closed.aborted && this.#successor === undefined) {
      this.#rechecking ??= this.#recheck().finally(() => {
        this.#rechecking = undefined;
      });
      if (await this.#rechecking) return;
    }
  }

  async close(): Promise<void> {
    clearTimeout(this.#returnCheck);
    const successor = this.#successor;
    this.#successor = undefined;
    await successor?.close();
  }

  async #decide(error: HistoryChanged): Promise<boolean> {
    const { history, create, admits, closed } = this.#parts;
    if (this.#successor !== undefined) return false;
    // A cluster that has lost writes keeps its history ID, so probes cannot tell it from the original.
    const { hasLostWrites } = error;
    if (!hasLostWrites && !(await this.#probesFindOnlyOtherHistory())) return false;
    const candidate = create();
    const isAdmitted = await admits(candidate).catch(() => false);
    // A candidate without a history ID could still be bound to a cluster that nobody has examined.
    const { historyId: id } = candidate;
    const isReplacement = !closed.aborted && id !== undefined && (hasLostWrites || id !== history.id);
    if (isReplacement && isAdmitted) {
      this.#successor = candidate;
      warnOfMove(history.id, id);
      if (!hasLostWrites) this.#checkLater(id);
      return false;
    }
    await candidate.close();
    if (isReplacement && id !== this.#rejected) {
      this.#rejected = id;
      warnOfRejection(history.id, id);
      return true;
    }
    return id !== history.id;
  }

  /** Resolves with whether the client's own cluster is back, or the other one has changed. */
  async #recheck(): Promise<boolean> {
    const { stillRejects, closed } = this.#parts;
    // The probe is not awaited: that of a client with a session lasts until its cluster is back.
    if (this.#leaderProbe !== "pending") void this.#probeLeader();
    await pauseUnlessAborted(jitteredMs(this.#recheckPauseMs), closed);
    this.#recheckPauseMs = Math.min(2 * this.#recheckPauseMs, bounds.historyRecheckMaxMs);
    return this.#leaderProbe === "reached" || !(await stillRejects(this.#rejected).catch(() => true));
  }

  async #probeLeader(): Promise<void> {
    this.#leaderProbe = "pending";
    this.#leaderProbe = await this.#parts.reachLeader().then(
      () => "reached",
      () => "failed",
    );
  }

  async #probesFindOnlyOtherHistory(): Promise<boolean> {
    const { reachNode, closed } = this.#parts;
    for (let probe = 0; probe < PROBES; probe += 1) {
      if (probe > 0) await pauseUnlessAborted(PROBE_PAUSE_MS, closed);
      const result = await reachNode().catch((failure: unknown) => failure);
      if (!(result instanceof HistoryChanged)) return false;
    }
    return true;
  }

  /** Probes the client's own history until it has a leader, and then closes the successor. */
  #checkLater(followed: string): void {
    if (this.#parts.closed.aborted) return;
    const check = (): Promise<void> =>
      this.#parts.reachLeader().then(
        () => this.close().then(() => warnOfMove(followed, this.#parts.history.id)),
        () => this.#checkLater(followed),
      );
    this.#returnCheck = setTimeout(check, jitteredMs(bounds.historyRecheckMaxMs)).unref();
  }
}

function warnOfMove(from: string, to: string): void {
  warn("QUORATE_HISTORY_MOVED", `registrations and readers have moved from history ID ${from} to ${to}`);
}

function warnOfRejection(own: string, other: string): void {
  const why =
    "it is not a finished restore or a recovery of that cluster, or the option `history` forbids it. Readers keep their last values; if the cluster was replaced on purpose, restart this application";
  warn("QUORATE_HISTORY_REJECTED", `history ID ${other} responds for ${own}, but is not used: ${why}`);
}
