/**
 * A probe is late if it takes this much longer than the link's fastest: less than TCP's retransmission delay.
 */
const LATE_MS = 150;
/** The number of recent probes that count, and the number needed for a result. */
const SAMPLES_MAX = 100;
const SAMPLES_MIN = 30;

interface Sample {
  readonly id: number;
  readonly sentAtMs: number;
  roundTripMs: number | undefined;
}

/**
 * The recent probes of one link. Packet loss shows as probes that are much slower than the fastest one, so a
 * link that is merely long is not bad.
 */
export class LinkSamples {
  readonly #samples: Sample[] = [];

  sent(id: number, nowMs: number): void {
    this.#samples.push({ id, sentAtMs: nowMs, roundTripMs: undefined });
    if (this.#samples.length > SAMPLES_MAX) this.#samples.shift();
  }

  received(id: number, nowMs: number): void {
    const sample = this.#samples.find((each) => each.id === id);
    if (sample !== undefined) sample.roundTripMs ??= nowMs - sample.sentAtMs;
  }

  /** The percentage of late probes; undefined if there are too few. */
  latePercent(nowMs: number): number | undefined {
    const timesMs = this.#samples.flatMap(({ roundTripMs }) => roundTripMs ?? []);
    const limitMs = (timesMs.length === 0 ? 0 : Math.min(...timesMs)) + LATE_MS;
    const late = this.#samples.filter(
      ({ sentAtMs, roundTripMs }) => (roundTripMs ?? nowMs - sentAtMs) > limitMs,
    ).length;
    const count = late + timesMs.filter((ms) => ms <= limitMs).length;
    return count < SAMPLES_MIN ? undefined : Math.round((100 * late) / count);
  }
}
