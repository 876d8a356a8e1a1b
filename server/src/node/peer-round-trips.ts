import { Durations } from "./durations.ts";

/**
 * Milliseconds after which the count of unanswered heartbeats is reset, since lost ones are never answered.
 */
const COUNTED_MS = 10_000;

/** The state of the heartbeats to one member. */
interface Exchange {
  /** Heartbeats that were sent and not answered yet. */
  open: number;
  /** When the timed heartbeat was sent. No other was open then, so the next response belongs to it. */
  timedMs: number | undefined;
  /** When counting began. */
  sinceMs: number;
}

/**
 * Measures heartbeat round-trip times per member. Responses arrive in order, so a heartbeat is timed only if
 * no other is outstanding when it is sent. Normally that is every heartbeat; under load it is only a sample.
 */
export class PeerRoundTrips {
  /** Round-trip times by member ID. */
  readonly durations = new Map<number, Durations>();
  readonly #exchanges = new Map<number, Exchange>();

  /** Drops the data of nodes that are not in `members`. */
  keep(members: ReadonlySet<number>): void {
    for (const known of [this.durations, this.#exchanges]) {
      for (const id of known.keys()) if (!members.has(id)) known.delete(id);
    }
  }

  sent(to: number, nowMs: number): void {
    let exchange = this.#exchanges.get(to);
    if (exchange === undefined || nowMs - exchange.sinceMs >= COUNTED_MS) {
      exchange = { open: 0, timedMs: undefined, sinceMs: nowMs };
      this.#exchanges.set(to, exchange);
    }
    if (exchange.open === 0) exchange.timedMs = nowMs;
    exchange.open += 1;
  }

  received(from: number, nowMs: number): void {
    const exchange = this.#exchanges.get(from);
    if (exchange === undefined) return;
    exchange.open = Math.max(0, exchange.open - 1);
    if (exchange.timedMs === undefined) return;
    const durations = this.durations.getOrInsertComputed(from, () => new Durations());
    durations.add(nowMs - exchange.timedMs);
    exchange.timedMs = undefined;
  }
}
