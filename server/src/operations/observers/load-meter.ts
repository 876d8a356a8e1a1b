import { activityOf, combined, type LoadCounts, noLoad } from "#common/load-counts";
import { operationBounds } from "../bounds.ts";
import type { LoadSource } from "../load-source.ts";

/** Counts that are updated in place, because that happens for every call. */
type Counters = { -readonly [Name in keyof LoadCounts]: number };

/** The counts of one source. `id` is new if the source was forgotten and has returned. */
export interface SourceLoad extends Pick<LoadSource, "user" | "application" | "host"> {
  readonly id: number;
  readonly counts: LoadCounts;
}

interface Row {
  readonly id: number;
  readonly counts: Counters;
  latest: LoadSource;
  /** Its {@link activityOf} when the meter last made room. */
  earlierActivity: number;
}

/**
 * Counts calls and bytes by source. When it is full, it forgets the half that was least active since the last
 * time, so that any number of quiet sources cannot hide a busy one.
 */
export class LoadMeter {
  readonly #rows = new Map<string, Row>();
  #forgotten = noLoad;
  #lastId = 0;

  /** Counts a call with a request of `bytes`. */
  called(source: LoadSource, isWrite: boolean, bytes: number): void {
    const counts = this.#countsOf(source);
    if (isWrite) counts.writes += 1;
    else counts.reads += 1;
    counts.receivedBytes += bytes;
  }

  /** Counts a response, or the events of a watch. */
  sent(source: LoadSource, bytes: number): void {
    this.#countsOf(source).sentBytes += bytes;
  }

  get sources(): SourceLoad[] {
    return Array.from(this.#rows.values(), ({ id, counts, latest: { user, application, host } }) => {
      return { id, user, application, host, counts };
    });
  }

  /** The counts of all sources, including the forgotten ones. */
  get total(): LoadCounts {
    return this.#rows.values().reduce((sum, { counts }) => combined(sum, 1, counts), this.#forgotten);
  }

  #countsOf(source: LoadSource): Counters {
    const row = this.#rows.get(source.key) ?? this.#add(source);
    row.latest = source;
    return row.counts;
  }

  #add(source: LoadSource): Row {
    if (this.#rows.size >= operationBounds.loadSourcesMax) this.#makeRoom();
    const row = { id: ++this.#lastId, counts: { ...noLoad }, latest: source, earlierActivity: 0 };
    this.#rows.set(source.key, row);
    return row;
  }

  #makeRoom(): void {
    const recent = ({ counts, earlierActivity }: Row): number => activityOf(counts) - earlierActivity;
    const rows = [...this.#rows.values()].sort((a, b) => recent(a) - recent(b));
    for (const { latest, counts } of rows.slice(0, rows.length / 2)) {
      this.#rows.delete(latest.key);
      this.#forgotten = combined(this.#forgotten, 1, counts);
    }
    for (const row of this.#rows.values()) row.earlierActivity = activityOf(row.counts);
  }
}
