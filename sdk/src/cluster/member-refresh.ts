import { bounds } from "../bounds.ts";

/**
 * Schedules automatic refreshes of the member list. A session's stream reports membership changes, but unary
 * calls and watches do not, so a client could be left with only stale endpoints. The refresh periodically
 * queries the node that has just responded, so it needs no timer and runs only while the client is in use.
 */
export class MemberRefresh {
  readonly #listMembers: (endpoint: string) => Promise<unknown>;
  #learnedAtMs = Number.NEGATIVE_INFINITY;
  #isRefreshing = false;

  /** `listMembers` fetches the member list from an endpoint, and updates the known endpoints. */
  constructor(listMembers: (endpoint: string) => Promise<unknown>) {
    this.#listMembers = listMembers;
  }

  /** Records that the members were listed, automatically or by the application. */
  learned(nowMs: number): void {
    this.#learnedAtMs = nowMs;
  }

  /**
   * Called when the node at `endpoint` has responded to a call or delivered a watch message. `factor`
   * lengthens the interval.
   */
  served(endpoint: string, nowMs: number, factor = 1): void {
    if (this.#isRefreshing || nowMs - this.#learnedAtMs < factor * bounds.membersRefreshMs) return;
    this.#isRefreshing = true;
    this.learned(nowMs);
    this.#listMembers(endpoint).then(
      () => {
        this.#isRefreshing = false;
      },
      // Ignore a failed refresh: the known endpoints stay in use until the next one.
      () => {
        this.#isRefreshing = false;
      },
    );
  }
}
