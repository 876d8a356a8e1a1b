import { bounds } from "../bounds.js";
import type { QuorateError } from "../errors/quorate-error.js";

type Code = QuorateError["code"];

/** The endpoints that a search can try. */
export interface KnownEndpoints {
  readonly endpoints: readonly string[];
  /** The endpoints that the application configured. The others were discovered, and may no longer exist. */
  readonly given: readonly string[];
}

/** The last error of each endpoint during one search for a node. */
export class Rejections {
  readonly #known: KnownEndpoints;
  readonly #last = new Map<string, { readonly error: QuorateError; readonly repeats: number }>();

  constructor(known: KnownEndpoints) {
    this.#known = known;
  }

  add(endpoint: string, error: QuorateError): void {
    const last = this.#last.get(endpoint);
    this.#last.set(endpoint, { error, repeats: last?.error.code === error.code ? last.repeats + 1 : 1 });
  }

  clear(): void {
    this.#last.clear();
  }

  has(endpoint: string, code: Code): boolean {
    return this.#last.get(endpoint)?.error.code === code;
  }

  find(code: Code): QuorateError | undefined {
    return [...this.#last.values()].find(({ error }) => error.code === code)?.error;
  }

  /**
   * Whether every endpoint last failed with this code. HISTORY_CHANGED also needs at least
   * `foreignResponsesMin` responses in total.
   */
  isUnanimous(code: Code): boolean {
    const { endpoints } = this.#known;
    if (!endpoints.every((endpoint) => this.has(endpoint, code))) return false;
    const responses = endpoints.reduce((sum, endpoint) => sum + (this.#last.get(endpoint)?.repeats ?? 0), 0);
    return code !== "HISTORY_CHANGED" || responses >= bounds.foreignResponsesMin;
  }

  /**
   * Whether this code was returned by at least half of all known endpoints, or half of the configured ones.
   */
  isCommon(code: Code): boolean {
    return [this.#known.endpoints, this.#known.given].some(
      (endpoints) => 2 * endpoints.filter((endpoint) => this.has(endpoint, code)).length >= endpoints.length,
    );
  }

  /** Whether an endpoint has responded with a different history ID several times in a row. */
  get isPersistentlyForeign(): boolean {
    return [...this.#last.values()].some(
      ({ error, repeats }) => error.code === "HISTORY_CHANGED" && repeats >= bounds.foreignResponsesMin,
    );
  }

  /** Moves the endpoints that seem to belong to another cluster to the end. */
  sorted(endpoints: string[]): string[] {
    const rank = (endpoint: string): number =>
      Number(this.has(endpoint, "HISTORY_CHANGED") || this.has(endpoint, "UNAUTHENTICATED"));
    return endpoints.sort((a, b) => rank(a) - rank(b));
  }
}
