import { bounds } from "../bounds.ts";
import type { QuorateError } from "../errors/quorate-error.ts";

type Code = QuorateError["code"];

/** The endpoints that a search can try. */
export interface KnownEndpoints {
  readonly endpoints: readonly string[];
  /** The endpoints that the application configured. The others were discovered, and may no longer exist. */
  readonly given: readonly string[];
  readonly history: { readonly id: string };
  /** When the client's latest connection was established. */
  readonly connectedAtMs: number;
}

/**
 * Whether the error may come from a node of another cluster. With authentication on, such a node rejects the
 * client's token before it compares history IDs.
 */
export function mayBeForeign({ code }: QuorateError): boolean {
  return code === "HISTORY_CHANGED" || code === "UNAUTHENTICATED";
}

/** An endpoint's consecutive errors with the same code. */
interface Streak {
  readonly error: QuorateError;
  readonly repeats: number;
  readonly sinceMs: number;
  /** How many connections have shown them, and when the latest was established. */
  readonly connections: number;
  readonly connectedAtMs: number;
}

/** The last error of each endpoint during one search for a node. */
export class Rejections {
  readonly #known: KnownEndpoints;
  readonly #isLasting: () => boolean;
  readonly #last = new Map<string, Streak>();

  /** `isLasting`: whether a final rejection would end a session, a lease or a watch that has been working. */
  constructor(known: KnownEndpoints, isLasting = (): boolean => false) {
    this.#known = known;
    this.#isLasting = isLasting;
  }

  add(endpoint: string, error: QuorateError): void {
    const last = this.#last.get(endpoint);
    const streak = last?.error.code === error.code ? last : undefined;
    const { connectedAtMs } = this.#known;
    this.#last.set(endpoint, {
      error,
      repeats: (streak?.repeats ?? 0) + 1,
      sinceMs: streak?.sinceMs ?? performance.now(),
      connections: (streak?.connections ?? 0) + Number(streak?.connectedAtMs !== connectedAtMs),
      connectedAtMs,
    });
  }

  clear(): void {
    this.#last.clear();
  }

  find(code: Code): QuorateError | undefined {
    return [...this.#last.values()].find(({ error }) => error.code === code)?.error;
  }

  /**
   * Whether a rejection that may come from another cluster is final: every endpoint last responded with it.
   * HISTORY_CHANGED also needs `foreignResponsesMin` responses in total. A client that has no history ID yet
   * has no cluster of its own to look for, so the first authentication error is final.
   */
  isFinal(error: QuorateError): boolean {
    if (error.code === "UNAUTHENTICATED" && this.#known.history.id === "") return true;
    let responses = 0;
    for (const endpoint of this.#known.endpoints) {
      const last = this.#last.get(endpoint);
      if (last?.error.code !== error.code) return false;
      // A client's only address may lead to another cluster for a moment, as a Kubernetes Service can.
      // Only a new connection shows where it leads now.
      const isRecent =
        last.connectedAtMs - last.sinceMs < bounds.historyRecheckMs ||
        last.connections < bounds.foreignResponsesMin;
      if (isRecent && this.#known.endpoints.length === 1 && this.#isLasting()) return false;
      responses += last.repeats;
    }
    return (
      mayBeForeign(error) && (error.code !== "HISTORY_CHANGED" || responses >= bounds.foreignResponsesMin)
    );
  }

  /**
   * Whether this code was returned by at least half of all known endpoints, or half of the configured ones.
   */
  halfReturned(code: Code): boolean {
    return [this.#known.endpoints, this.#known.given].some(
      (endpoints) =>
        2 * endpoints.filter((endpoint) => this.#last.get(endpoint)?.error.code === code).length >=
        endpoints.length,
    );
  }

  /** Whether an endpoint has responded with a different history ID several times in a row. */
  get isPersistentlyForeign(): boolean {
    return [...this.#last.values()].some(
      ({ error, repeats }) => error.code === "HISTORY_CHANGED" && repeats >= bounds.foreignResponsesMin,
    );
  }

  /**
   * Leaves out the endpoints with another history ID until the rest have been tried. The limit on dials may
   * delay that for seconds, and each round would otherwise repeat the same rejections.
   */
  withoutRepeats(endpoints: string[]): string[] {
    if (endpoints.every((endpoint) => this.#last.has(endpoint))) return endpoints;
    return endpoints.filter((endpoint) => this.#last.get(endpoint)?.error.code !== "HISTORY_CHANGED");
  }

  /** Moves the endpoints that seem to belong to another cluster to the end. */
  sorted(endpoints: string[]): string[] {
    const rank = (endpoint: string): number => {
      const last = this.#last.get(endpoint);
      return Number(last !== undefined && mayBeForeign(last.error));
    };
    return endpoints.sort((a, b) => rank(a) - rank(b));
  }
}
