import diff from "microdiff";
import { valuesAfter } from "#common/recipes/config-publication";
import { keptValues, readStoredState, type StoredState, type Values } from "#common/recipes/config-state";
import { ConfigPaths } from "#common/recipes/configurations";
import type { ReaderSnapshot } from "#common/recipes/reader-snapshots";
import { HistoryChanged, Internal, InvalidDocument } from "../../errors/quorate-error.js";
import { onAbort } from "../../process/abort-listeners.js";
import { notifyAll } from "../../process/notify-all.js";
import { warn } from "../../process/warning.js";
import type { Cache } from "../cache/cache.js";
import { Freshness } from "../cache/freshness.js";
import { type Documents, issuesShown, type Schemas, validated } from "./schemas.js";

/** A valid state of a configuration: all of its documents as they were at one revision. */
export interface ConfigState<Of extends Schemas> {
  readonly documents: Documents<Of>;
  readonly revision: number;
  /** The history ID that `revision` belongs to. Revisions under different history IDs are not comparable. */
  readonly history: string | undefined;
}

/** A valid state, with the stored `values` from which the schemas produced its documents. */
export type ReadState<Of extends Schemas> = ConfigState<Of> &
  Pick<ReaderSnapshot, "values" | "formerHistory">;

/** Turns the states of a cached directory into the valid states that an application sees. */
export class ConfigReader<Of extends Schemas> {
  readonly changeListeners = new Set<(state: ConfigState<Of>) => void>();
  readonly problemListeners = new Set<(problem: InvalidDocument) => void>();
  readonly freshness: Freshness;
  problem: InvalidDocument | undefined;
  readonly #cache: Cache;
  readonly #path: string;
  readonly #schemas: Of;
  /** The values that stand in for the documents that a new history lacks. */
  #kept: Values = new Map();
  #current: ReadState<Of> | undefined;
  /** Whether `#current` was read from the cluster, rather than from a fallback. */
  #hasRead = false;
  /** Whether a newer state is waiting to be processed. */
  #behind = false;
  #catchingUp: Promise<void> | undefined;

  constructor(cache: Cache, path: string, schemas: Of, fallback: ReadState<Of> | undefined) {
    this.#cache = cache;
    this.#path = path;
    this.#schemas = schemas;
    this.#current = fallback;
    this.freshness = new Freshness(cache, fallback?.formerHistory);
  }

  /** Reads the first state, and rejects if there is none to show. `history` is the client's own. */
  async start(history: string | undefined): Promise<void> {
    if (
      this.#current === undefined &&
      !this.freshness.continues(history) &&
      this.stored.documents.size === 0
    ) {
      throw new HistoryChanged(
        `config ${this.#path}: the cluster was replaced, and has no documents there yet; restore or publish them`,
      );
    }
    this.#cache.onChange(() => void this.#catchUp());
    await this.#catchUp();
    if (this.#current === undefined) throw this.problem ?? this.#cache.signal.reason;
  }

  get current(): ReadState<Of> {
    if (this.#current === undefined)
      throw new Internal(`config ${this.#path}: the documents have not been loaded yet`);
    return this.#current;
  }

  get snapshot(): ReaderSnapshot {
    // Under the new history's ID, the next start would take a missing document for a deleted one.
    const history = this.#kept.size > 0 ? this.freshness.homeHistory : this.current.history;
    return { ...this.current, path: this.#path, history, formerHistory: this.freshness.formerOf(history) };
  }

  get stored(): StoredState {
    return readStoredState(new ConfigPaths(this.#path), this.#cache.entries());
  }

  /** Pending while states are being validated. */
  get catchingUp(): Promise<void> | undefined {
    return this.#catchingUp;
  }

  /** Validates new states one at a time until it reaches the newest, so that they are applied in order. */
  #catchUp(): Promise<void> {
    this.#behind = true;
    this.#catchingUp ??= this.#readStates();
    return this.#catchingUp;
  }

  async #readStates(): Promise<void> {
    while (this.#behind && !this.#cache.signal.aborted) {
      this.#behind = false;
      await doneOrAborted(this.#readState(this.stored, this.#cache.history), this.#cache.signal);
    }
    this.#catchingUp = undefined;
  }

  async #readState(stored: StoredState, history: string | undefined): Promise<void> {
    const { revision, versions } = stored;
    const before = this.#current;
    if (!this.freshness.isLoaded) return;
    this.#updateKept(stored, history);
    if (this.#kept.size > 0 && stored.documents.size === 0) return;
    const values = new Map([...this.#kept, ...valuesAfter(stored)]);
    const { documents, issues } = await validated(this.#schemas, values, stored.issues);
    if (issues === undefined) {
      // Ignore changes to keys in the directory that are not documents.
      const isSame =
        before !== undefined &&
        before.history === history &&
        revision <= before.revision &&
        diff(before.documents, documents).length === 0;
      if (isSame && this.#hasRead && this.problem === undefined) return;
      this.problem = undefined;
      this.#warnOfDeletes(stored, documents);
      this.#setCurrent({ documents, revision, history, values });
      return;
    }
    const message = `config ${this.#path}: the version at revision ${revision} is not valid: ${issuesShown(issues)}`;
    this.problem = new InvalidDocument(message, issues, revision);
    notifyAll(this.problemListeners, this.problem);
    // A newly started client has no previous valid state, so fall back to the newest valid published version.
    for (const version of this.#hasRead ? [] : versions) {
      if (before !== undefined && before.history === history && version.revision <= before.revision) return;
      const earlier = new Map([...this.#kept, ...Object.entries(version.documents)]);
      const { documents: valid } = await validated(this.#schemas, earlier);
      if (valid === undefined) continue;
      // A version that was copied from another cluster can have a higher revision than this one has reached.
      this.#setCurrent({
        documents: valid,
        revision: Math.min(version.revision, revision),
        history,
        values: earlier,
      });
      return;
    }
  }

  /** Updates `#kept`, and warns when the reader starts to keep a value. */
  #updateKept({ documents }: StoredState, history: string | undefined): void {
    // An empty cluster is no evidence of a return.
    if (documents.size > 0) this.freshness.detectReturn(this.#current?.history);
    const isNewHistory = !this.freshness.continues(this.#current?.history);
    const stillKept = history === this.freshness.homeHistory ? undefined : this.#kept;
    const kept = keptValues(isNewHistory ? this.#current?.values : stillKept, documents);
    const lacks = `history ID ${history} lacks ${[...kept.keys()]}; the last values stay until you publish them`;
    if (kept.size > 0 && this.#kept.size === 0)
      warn("QUORATE_DOCUMENT_MISSING", `config ${this.#path}: ${lacks}`);
    this.freshness.setKeeping(kept.size > 0);
    this.#kept = kept;
  }

  /** Warns of each document that a default replaces, although no publication has removed it. */
  #warnOfDeletes({ documents: stored, versions: [last] }: StoredState, documents: Documents<Of>): void {
    for (const name of this.#current?.values.keys() ?? []) {
      const isIntended = last !== undefined && !Object.hasOwn(last.documents, name);
      if (stored.has(name) || this.#kept.has(name) || isIntended || documents[name] === undefined) continue;
      warn("QUORATE_DOCUMENT_DELETED", `${this.#path}: the key of ${name} was deleted; its default applies`);
    }
  }

  #setCurrent(state: ReadState<Of>): void {
    if (this.#cache.signal.aborted) return;
    const { documents, history } = state;
    const before = this.#hasRead ? this.#current : undefined;
    // Never lower the revision: after a document is deleted directly, the remaining ones may all be older.
    const revision =
      before?.history === history ? Math.max(before?.revision ?? 0, state.revision) : state.revision;
    const values = new Map([...state.values].filter(([name]) => Object.hasOwn(this.#schemas, name)));
    this.#current = { documents, revision, history, values };
    this.#hasRead = true;
    notifyAll(this.changeListeners, { documents, revision, history });
  }
}

/** Resolves when `work` has ended, or `signal` is aborted. */
function doneOrAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const forget = onAbort(signal, resolve);
    work.then(resolve, reject).finally(forget);
  });
}
