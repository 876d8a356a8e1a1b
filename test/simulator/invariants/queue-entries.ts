import { type Change, type Entry, isSequential } from "../../../server/src/state-machine/index.ts";
import { textOf } from "./entry-text.ts";

/**
 * Whether a key in a lock queue was created manually. A real queue entry is named after its create revision.
 */
export function isByHand({ key, createRevision }: Pick<Entry, "key" | "createRevision">): boolean {
  return !isSequential(key.slice(0, key.lastIndexOf("/")), { key, createRevision });
}

/** A lock contender's queue entry, tracked from creation to deletion. */
export interface ContenderEntry {
  readonly key: string;
  /** The entry's fencing token. */
  readonly token: number;
  readonly lease: number;
  /** Simulation time of the entry's deletion. Undefined while it exists. */
  goneMs: number | undefined;
  /** Whether another client overwrote the entry, which may then outlive its contender's session. */
  rewritten: boolean;
}

const named = /^attempt (\d+)\b/;

/** Returns the value that identifies an acquisition attempt in its queue entry. */
export function contenderValue(attempt: number): string {
  return `attempt ${attempt}`;
}

/** Tracks the entries of all lock queues from the log, keyed by acquisition attempt. */
export class QueueEntries {
  readonly #byAttempt = new Map<number, ContenderEntry>();
  readonly #byKey = new Map<string, ContenderEntry>();

  entryOf(attempt: number): ContenderEntry | undefined {
    return this.#byAttempt.get(attempt);
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[], trueMs: number): void {
    for (const { key, entry, previous } of changes) {
      const known = this.#byKey.get(key);
      if (entry === undefined) {
        if (known !== undefined) known.goneMs = trueMs;
        this.#byKey.delete(key);
      } else if (known !== undefined) {
        if (entry.lease !== known.lease) known.rewritten = true;
      } else if (previous === undefined && !isByHand(entry)) {
        this.#created(entry);
      }
    }
  }

  #created({ key, value, lease, createRevision: token }: Entry): void {
    const [, attempt] = named.exec(textOf({ value }) ?? "") ?? [];
    if (attempt === undefined) return;
    const entry = { key, token, lease: Number(lease), goneMs: undefined, rewritten: false };
    this.#byAttempt.set(Number(attempt), entry);
    this.#byKey.set(key, entry);
  }
}
