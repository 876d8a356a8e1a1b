import { violated } from "../invariants/violation.ts";

/** The properties of a client that these checks use. */
export interface BoundClient {
  readonly name: string;
  /** The cluster generation in which the client started. Each total data loss begins a new one. */
  readonly era: number;
  /** The first history ID that the client received; "" until then. */
  readonly history: string;
}

/**
 * HISTORY: no read, watch or request that began under one history ID continues under another. An era is the
 * lifetime of one cluster, and ends when the cluster loses its data and is bootstrapped again. Every value
 * records its writer's era and history ID.
 */
export class HistoryCheck {
  /** The time at which each earlier generation of the cluster lost its data, in milliseconds. */
  readonly #ends = new Map<number, number>();

  /** Whether an operator has begun to record that the new cluster continues the lost one. */
  isContinued = false;

  ended(era: number, trueMs: number): void {
    this.#ends.set(era, trueMs);
  }

  isOver(era: number): boolean {
    return this.#ends.has(era);
  }

  /** Generates a value tagged with the client's era and history ID. */
  valueOf({ era, history }: BoundClient, number: number): string {
    return `${era}/${history}/${number}`;
  }

  /** Checks a value that the client received; `how` names the call. */
  seen(client: BoundClient, value: string, how: string): void {
    if (value.startsWith(`${client.era}/${client.history}/`)) return;
    violated("HISTORY", `client ${client.name} was given a value of another history by ${how}`, {
      era: client.era,
      history: client.history,
      value,
    });
  }

  /** Checks that a cached value belongs to the history that the cache reports, and that it may follow. */
  kept({ name, history: own }: BoundClient, history: string, value: string): void {
    if (history !== own && !this.isContinued)
      violated("HISTORY", `a cache of client ${name} follows a cluster that does not continue its own`, {
        history,
      });
    if (value.split("/")[1] === history) return;
    violated("HISTORY", `a cache of client ${name} shows a value of another history`, { history, value });
  }

  /** Checks a response to a call sent at `sentMs`; `how` names the call. */
  answered(client: BoundClient, sentMs: number, how: string): void {
    const endMs = this.#ends.get(client.era);
    if (endMs === undefined || sentMs < endMs) return;
    violated("HISTORY", `client ${client.name} was answered from another history: ${how}`, {
      era: client.era,
      history: client.history,
      sentMs,
      endMs,
    });
  }

  /** Checks a HISTORY_CHANGED error that the client received; `how` names the call. */
  toldOfChange(client: BoundClient, how: string): void {
    if (this.isOver(client.era)) return;
    violated("HISTORY", `client ${client.name} was told by ${how} of a change that did not happen`, {
      era: client.era,
      history: client.history,
    });
  }

  /**
   * Checks the error code ("" for none) of a resumed call or watch. If the cluster has lost its data since
   * the client started, it must be HISTORY_CHANGED.
   */
  endedBy(client: BoundClient, code: string, how: string): void {
    if (!this.isOver(client.era) || code === "HISTORY_CHANGED") return;
    violated(
      "HISTORY",
      `client ${client.name} was told ${code || "nothing"} by ${how}: not that the history changed`,
      {
        era: client.era,
        history: client.history,
      },
    );
  }
}
