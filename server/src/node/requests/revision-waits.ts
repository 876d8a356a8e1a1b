import { nodeBounds } from "../bounds.ts";
import { type Failure, overloaded, stopping } from "../failure.ts";
import type { AppliedEntry, Part } from "../part.ts";
import type { StateKeeper } from "../state/state-keeper.ts";
import type { ReadCallback } from "./reads.ts";

interface Wait {
  readonly revision: number;
  readonly done: ReadCallback;
  readonly giveUpAtMs: number;
}

/** Dependencies of {@link RevisionWaits}. */
export interface RevisionWaitsParts {
  readonly state: Pick<StateKeeper, "revision">;
}

/** Serializable reads that wait until this node has reached a revision. */
export class RevisionWaits implements Part {
  readonly #state: RevisionWaitsParts["state"];
  #waits: Wait[] = [];
  /** A lower bound on the awaited revisions. */
  #lowest = Number.POSITIVE_INFINITY;

  constructor({ state }: RevisionWaitsParts) {
    this.#state = state;
  }

  add(revision: number, giveUpAtMs: number, done: ReadCallback): void {
    if (this.#waits.length >= nodeBounds.pendingReadsMax) {
      done(overloaded("reads of this node that wait for a revision", nodeBounds.pendingReadsMax));
      return;
    }
    this.#waits.push({ revision, done, giveUpAtMs });
    this.#lowest = Math.min(this.#lowest, revision);
  }

  applied({ revision }: Pick<AppliedEntry, "revision">): void {
    if (revision < this.#lowest) return;
    this.#settle(
      (wait) => wait.revision <= revision,
      () => undefined,
    );
  }

  installed(state: Pick<AppliedEntry, "revision">): void {
    this.applied(state);
  }

  /** Fails the waits that timed out: the node is too far behind. */
  tick(nowMs: number): void {
    const { revision } = this.#state;
    this.#settle(
      (wait) => wait.giveUpAtMs <= nowMs,
      (wait) => ({
        kind: "failure",
        code: "FUTURE_REVISION",
        message: `this node has not reached revision ${wait.revision}; it is at revision ${revision}`,
        revision,
      }),
    );
  }

  stop(): void {
    this.#settle(
      () => true,
      () => stopping,
    );
  }

  #settle(ends: (wait: Wait) => boolean, outcome: (wait: Wait) => Failure | undefined): void {
    const waits = this.#waits;
    this.#waits = waits.filter((wait) => !ends(wait));
    if (this.#waits.length === waits.length) return;
    this.#lowest = this.#waits.reduce(
      (low, { revision }) => Math.min(low, revision),
      Number.POSITIVE_INFINITY,
    );
    for (const wait of waits) if (ends(wait)) wait.done(outcome(wait));
  }
}
