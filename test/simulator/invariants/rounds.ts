import { type Change, type Entry, isSequential } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { barrierPath, PARTIES } from "../workload/rounds.ts";
import { textOf } from "./entry-text.ts";
import { violated } from "./violation.ts";

type RoundEvent = Extract<ClientEvent, { kind: "roundEntered" | "roundLeft" | "idTaken" }>;

/** Maximum time for a barrier to open in a settled cluster, once enough parties are waiting. */
const OPENS_MS_MAX = 6_000;

/** The barrier round of a party's entry; 0 while the party is waiting. */
function roundOf(entry: Entry): number {
  return Number(textOf(entry));
}

/**
 * BARRIER: exactly the required number of waiting parties enter a round, at a single revision. A round is
 * reported over only when all have left it. The barrier opens when enough parties are waiting.
 *
 * IDS: no ID is allocated twice, and each allocator's IDs increase.
 */
export class Rounds {
  readonly #live: ReadonlyMap<string, Entry>;
  readonly #rounds = new Set<number>();
  readonly #ids = new Map<number, string>();
  /** The last ID returned by each allocator. */
  readonly #lastIds = new Map<number, number>();
  #enoughSinceMs: number | undefined;
  #ended = 0;

  /** `live` holds the existing keys. */
  constructor(live: ReadonlyMap<string, Entry>) {
    this.#live = live;
  }

  /** Number of barrier rounds that a client saw complete. */
  get ended(): number {
    return this.#ended;
  }

  /** Number of IDs allocated. */
  get ids(): number {
    return this.#ids.size;
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[], trueMs: number): void {
    const own = changes.filter(({ key }) => key.startsWith(`${barrierPath}/`));
    if (own.length === 0) return;
    const begun = own.flatMap(({ entry, previous }) =>
      entry !== undefined && roundOf(entry) > 0
        ? [{ entry, waited: previous !== undefined && roundOf(previous) === 0 }]
        : [],
    );
    if (begun.length > 0) this.#begun(begun);
    const enough = this.#queued().filter((entry) => roundOf(entry) === 0).length >= PARTIES;
    this.#enoughSinceMs = enough ? (this.#enoughSinceMs ?? trueMs) : undefined;
  }

  event(event: RoundEvent): void {
    const { client } = event;
    if (event.kind === "idTaken") {
      const other = this.#ids.get(event.id);
      if (other !== undefined) violated("IDS", `${client} and ${other} were both given ${event.id}`);
      this.#ids.set(event.id, client);
      const last = this.#lastIds.get(event.allocator) ?? 0;
      if (event.id < last) violated("IDS", `${client} was given ${event.id} after ${last}`);
      this.#lastIds.set(event.allocator, event.id);
      return;
    }
    const { round } = event;
    if (!this.#rounds.has(round)) violated("BARRIER", `${client} is in round ${round}, which never began`);
    if (event.kind === "roundEntered") return;
    this.#ended += 1;
    const left = this.#queued().filter((entry) => roundOf(entry) === round);
    if (left.length === 0) return;
    violated("BARRIER", `${client} was told that round ${round} is over, and ${left.length} are in it`);
  }

  /** Checks at the end of a run that the barrier is not stuck. */
  finish(settledMs: number, trueMs: number): void {
    const sinceMs = this.#enoughSinceMs;
    if (sinceMs === undefined || trueMs <= Math.max(sinceMs, settledMs) + OPENS_MS_MAX) return;
    violated("BARRIER", `${barrierPath}: enough wait, and do not go on`, { sinceMs, settledMs, trueMs });
  }

  #begun(begun: readonly { readonly entry: Entry; readonly waited: boolean }[]): void {
    const rounds = new Set(begun.map(({ entry }) => roundOf(entry)));
    const [round = 0] = rounds;
    const waited = begun.every((each) => each.waited);
    if (rounds.size === 1 && begun.length === PARTIES && waited && !this.#rounds.has(round)) {
      this.#rounds.add(round);
      return;
    }
    violated("BARRIER", `round ${round} begins with ${begun.length} parties, of ${PARTIES}`, {
      rounds: [...rounds],
      waited,
      again: this.#rounds.has(round),
    });
  }

  #queued(): Entry[] {
    return [...this.#live.values()].filter((entry) => isSequential(barrierPath, entry));
  }
}
