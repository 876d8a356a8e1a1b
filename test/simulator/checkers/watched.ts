import type { Change } from "../../../server/src/state-machine/index.ts";
import type { ReferenceHistory } from "../invariants/reference-history.ts";
import { violated } from "../invariants/violation.ts";
import type { ClientEvent, WatchEventSeen } from "../observation.ts";

export type Opened = Extract<ClientEvent, { kind: "watchOpened" }>;

/** The part of the history that one watch must deliver. */
export class Watched {
  readonly opened: Opened;
  readonly history: ReferenceHistory;
  readonly #prefix: string;

  constructor(opened: Opened, history: ReferenceHistory) {
    this.opened = opened;
    this.history = history;
    this.#prefix = opened.path === "/" ? "/" : `${opened.path}/`;
  }

  matches(path: string): boolean {
    return path === this.opened.path || (this.opened.recursive && path.startsWith(this.#prefix));
  }

  wants(kind: WatchEventSeen["kind"]): boolean {
    return this.opened.events?.includes(kind) ?? true;
  }

  /** Whether the watch begins with the existing entries, delivered as puts. */
  get initial(): boolean {
    return this.opened.initial && this.wants("put");
  }

  /** Yields every watched key that ever existed. */
  *keys(): Generator<string> {
    for (const key of this.history.keys()) if (this.matches(key)) yield key;
  }

  /** Returns the first change that the watch must deliver at or after `position` in the history. */
  nextFrom(position: number): { readonly change: Change; readonly position: number } | undefined {
    const { changes } = this.history;
    // Filter by revision too, because a future start revision has no position in the history yet.
    const { fromRevision = 0 } = this.opened;
    for (let at = position; at < changes.length; at += 1) {
      const change = changes[at];
      if (change === undefined || change.revision < fromRevision) continue;
      if (this.matches(change.key) && this.wants(kindOf(change))) return { change, position: at };
    }
    return undefined;
  }

  wrong(what: string, details: Readonly<Record<string, unknown>> = {}): never {
    const { watch, client, path, fromRevision } = this.opened;
    violated("WATCH", `watch ${watch} of ${path} by ${client} ${what}`, {
      watch,
      client,
      path,
      fromRevision,
      ...details,
    });
  }
}

export function kindOf({ entry }: Change): WatchEventSeen["kind"] {
  return entry === undefined ? "delete" : "put";
}
