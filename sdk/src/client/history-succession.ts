import { isRollback } from "../errors/classification.js";
import { HistoryChanged } from "../errors/quorate-error.js";
import { pauseUnlessAborted } from "../process/retry.js";

/** How many probes must find only another history before it is followed, and the pause between them. */
const PROBES = 3;
const PROBE_PAUSE_MS = 1_000;
/**
 * The mean interval at which a client with a successor looks for its own cluster. It doubles, because each
 * check dials every node, and a cluster that was replaced never returns.
 */
const RETURN_CHECK_MS = { first: 5_000, max: 300_000 };

/** The dependencies of {@link HistorySuccession}. */
interface SuccessionParts<Client> {
  /** Sends a request that any node of the client's own history can serve. */
  readonly reachNode: () => Promise<unknown>;
  /** Sends a request that only a leader of the client's own history can serve. */
  readonly reachLeader: () => Promise<unknown>;
  /** Creates a client for the same endpoints, which is not bound to a history yet. */
  readonly create: () => Client;
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
}

/**
 * Decides when a client's readers and registrations move to a new history. They use a second client there, so
 * that no revision, lease or token of the first one reaches that history.
 *
 * Invariant: they move only while no node of the client's own history responds, and they move back when that
 * history has a leader again. So a foreign cluster cannot keep them, nor can a leftover member recall them.
 */
export class HistorySuccession<Client extends { close(): Promise<void> }> {
  readonly #parts: SuccessionParts<Client>;
  #successor: Client | undefined;
  #deciding: Promise<void> | undefined;
  #returnCheck: NodeJS.Timeout | undefined;

  constructor(parts: SuccessionParts<Client>) {
    this.#parts = parts;
  }

  /** The client of the new history, if there is one. It is closed when the first history returns. */
  get successor(): Client | undefined {
    return this.#successor;
  }

  /** Creates the successor if probes confirm what `error` reports. Never rejects. */
  consider(error: HistoryChanged): Promise<void> {
    this.#deciding ??= this.#decide(error).finally(() => {
      this.#deciding = undefined;
    });
    return this.#deciding;
  }

  async close(): Promise<void> {
    clearTimeout(this.#returnCheck);
    const successor = this.#successor;
    this.#successor = undefined;
    await successor?.close();
  }

  async #decide(error: HistoryChanged): Promise<void> {
    const { reachNode, create, closed } = this.#parts;
    if (this.#successor !== undefined) return;
    // A cluster that has lost writes keeps its history ID, so probes cannot tell it from the original.
    const mayReturn = !isRollback(error);
    for (let probe = 0; mayReturn && probe < PROBES; probe += 1) {
      if (probe > 0) await pauseUnlessAborted(PROBE_PAUSE_MS, closed);
      if (!((await reachNode().catch((failure: unknown) => failure)) instanceof HistoryChanged)) return;
    }
    if (closed.aborted) return;
    this.#successor = create();
    if (mayReturn) this.#checkLater();
  }

  #checkLater(meanMs = RETURN_CHECK_MS.first): void {
    if (this.#parts.closed.aborted) return;
    const check = (): Promise<void> =>
      this.#parts.reachLeader().then(
        () => this.close(),
        () => this.#checkLater(Math.min(2 * meanMs, RETURN_CHECK_MS.max)),
      );
    this.#returnCheck = setTimeout(check, meanMs * (0.5 + Math.random()));
    this.#returnCheck.unref();
  }
}
