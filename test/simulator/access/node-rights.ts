import type { Process } from "../world/process.ts";
import type { PermissionHistory, RightsState } from "./permission-history.ts";

/**
 * A version of the permissions on a server, and the global simulation time at which the server applied it.
 */
interface Known {
  readonly state: RightsState;
  readonly sinceMs: number;
}

/** The permissions in each server's applied state. A lagging server is checked against its own state. */
export class NodeRights {
  readonly #book: PermissionHistory;
  readonly #revisionAt: (process: Process) => number | undefined;
  readonly #known = new WeakMap<Process, Known[]>();

  /** `revisionAt` returns the revision of a server's state; undefined before its state was first seen. */
  constructor(book: PermissionHistory, revisionAt: (process: Process) => number | undefined) {
    this.#book = book;
    this.#revisionAt = revisionAt;
  }

  /** Returns the server's current permissions, or undefined if its state has not been observed yet. */
  now(process: Process, nowMs: number): RightsState | undefined {
    const revision = this.#revisionAt(process);
    if (revision === undefined) return undefined;
    const state = this.#book.at(revision);
    const known = this.#known.get(process) ?? [];
    const last = known.at(-1)?.state;
    if (last !== state) {
      // The server may have applied several versions since it was last observed.
      const skipped = last === undefined ? [] : this.#book.between(last.revision, revision).slice(1, -1);
      for (const each of [...skipped, state]) known.push({ state: each, sinceMs: nowMs });
    }
    this.#known.set(process, known);
    return state;
  }

  /** Returns every version of the server's permissions since `sinceMs`, including the current one. */
  since(process: Process, sinceMs: number, nowMs: number): readonly RightsState[] {
    this.now(process, nowMs);
    const known = this.#known.get(process) ?? [];
    const first = known.findLastIndex((each) => each.sinceMs <= sinceMs);
    return known.slice(Math.max(0, first)).map(({ state }) => state);
  }
}
