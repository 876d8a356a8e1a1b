import diff from "microdiff";
import { valuesAfter } from "#common/recipes/config-publication";
import { keptValues, readStoredState, type StoredState, type Values } from "#common/recipes/config-state";
import { ConfigPaths } from "#common/recipes/configurations";
import type { ReaderSnapshot } from "#common/recipes/reader-snapshots";
import { HistoryChanged, Internal, InvalidDocument } from "../../errors/quorate-error.ts";
import { onAbort } from "../../process/abort-listeners.ts";
import { immediately } from "../../process/immediate.ts";
import { notifyAll } from "../../process/notify-all.ts";
import { warn } from "../../process/warning.ts";
import type { Cache } from "../cache/cache.ts";
import { Freshness } from "../cache/freshness.ts";
import { type Documents, issuesShown, type Schemas, validated } from "./schemas.ts";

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
  readonly #paths: ConfigPaths;
  readonly #schemas: Of;
  /** The values that stand in for the documents that a new history lacks. */
  #kept: Values = new Map();
  #current: ReadState<Of> | undefined;
  /** Whether `#current` was read from the cluster, rather than from a fallback. */
  #hasRead = false;
  #hasStarted = false;
  /** Whether a newer state is waiting to be processed. */
  #behind = false;
  #catchingUp: Promise<void> | undefined;

  constructor(cache: Cache, path: string, schemas: Of, fallback: ReadState<Of> | undefined) {
    this.#cache = cache;
    this.#path = path;
    this.#paths = new ConfigPaths(path);
    this.#schemas = schemas;
    this.#current = fallback;
    this.freshness = new Freshness(cache, fallback?.formerHistory);
  }

  /** Reads the first state, and rejects if there is none to show. `history` is the client's own. */
  async start(history: string | undefined): Promise<void> {
    const hasFallback = this.#current !== undefined;
    const needsDocuments = !hasFallback && !this.freshness.continues(history);
    // A node of a new cluster may serve a watch just before it learns the ID that the client already has.
    if (needsDocuments && this.#cache.history !== undefined && this.stored.documents.size === 0) {
      throw new HistoryChanged(
        `config ${this.#path}: the cluster was replaced, and has no documents there yet; restore or publish them`,
      );
    }
    this.#cache.onChange(() => void this.#catchUp());
    await this.#catchUp();
    if (this.#current === undefined) throw this.problem ?? this.#cache.signal.reason;
    this.#hasStarted = true;
    const { problem } = this;
    if (problem === undefined) return;
    // The application can add its listener only after this has returned.
    immediately(() => {
      if (problem === this.problem && !this.#cache.signal.aborted) this.#report(problem);
    });
  }

  get current(): ReadState<Of> {
    if (this.#current === undefined)
      throw new Internal(`config ${this.#path}: the documents have not been loaded yet`);
    return this.#current;
  }

  get snapshot(): ReaderSnapshot {
    // Under the new history's ID, the next start would take a missing document for a deleted one.
    const history = this.#kept.size > 0 ? this.freshness.homeHistory : this.current.history;
    return {
      ...this.current,
      path: this.#path,
      history,
      formerHistory: this.freshness.historyBefore(history),
    };
  }

  /** Parsed anew each time, so that what an application modifies in one state does not reach another. */
  get stored(): StoredState {
    return readStoredState(this.#paths, this.#cache.entries());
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
    if (!this.freshness.isLoaded) return;
    this.#updateKept(stored, history);
    const isEmptyNewHistory = this.#kept.size > 0 && stored.documents.size === 0;
    if (isEmptyNewHistory) return;
    const values = new Map([...this.#kept, ...valuesAfter(stored)]);
    const { documents, issues } = await validated(this.#schemas, values, stored.issues);
    if (issues === undefined) {
      this.#acceptValid(stored, { documents, revision: stored.revision, history, values });
      return;
    }
    const message = `config ${this.#path}: the version at revision ${stored.revision} is not valid: ${issuesShown(issues)}`;
    const problem = new InvalidDocument(message, issues, stored.revision);
    const isNew = message !== this.problem?.message;
    this.problem = problem;
    if (this.#hasStarted && (isNew || this.problemListeners.size > 0)) this.#report(problem);
    if (!this.#hasRead) await this.#useNewestValidVersion(stored, history);
  }

  #report(problem: InvalidDocument): void {
    if (this.problemListeners.size > 0) notifyAll(this.problemListeners, problem);
    else warn(problem.code, `${problem.message}; an earlier one stays in use`);
  }

  #acceptValid(stored: StoredState, state: ReadState<Of>): void {
    // Ignore changes to keys in the directory that are not documents.
    const isUnchanged =
      this.#hasReached(state.revision, state.history) &&
      diff(this.current.documents, state.documents).length === 0;
    if (isUnchanged && this.#hasRead && this.problem === undefined) return;
    this.problem = undefined;
    this.#warnOfDeletes(stored, state.documents);
    this.#setCurrent(state);
  }

  /** A reader that starts at an invalid version takes an earlier one, unless its fallback is as new. */
  async #useNewestValidVersion(stored: StoredState, history: string | undefined): Promise<void> {
    for (const version of stored.versions) {
      if (this.#hasReached(version.revision, history)) return;
      const values = new Map([...this.#kept, ...Object.entries(version.documents)]);
      const { documents } = await validated(this.#schemas, values);
      if (documents === undefined) continue;
      // A version that was copied from another cluster can have a higher revision than this one has reached.
      const revision = Math.min(version.revision, stored.revision);
      this.#setCurrent({ documents, revision, history, values });
      return;
    }
  }

  /** Whether the current state is from `history`, and at least as new as `revision`. */
  #hasReached(revision: number, history: string | undefined): boolean {
    const current = this.#current;
    return current !== undefined && current.history === history && revision <= current.revision;
  }

  /** Updates `#kept`, and warns when the reader starts to keep a value. */
  #updateKept({ documents }: StoredState, history: string | undefined): void {
    // An empty cluster is no evidence of a return.
    if (documents.size > 0) this.freshness.detectReturn(this.#current?.history);
    const kept = keptValues(this.#valuesToKeep(history), documents);
    if (kept.size > 0 && this.#kept.size === 0) {
      warn(
        "QUORATE_DOCUMENT_MISSING",
        `config ${this.#path}: history ID ${history} lacks ${[...kept.keys()]}; the last values stay until you publish them`,
      );
    }
    this.freshness.setKeeping(kept.size > 0);
    this.#kept = kept;
  }

  /** Returns the values that may stand in for documents that `history` lacks. */
  #valuesToKeep(history: string | undefined): Values | undefined {
    const isNewHistory = !this.freshness.continues(this.#current?.history);
    if (isNewHistory) return this.#current?.values;
    // In the reader's own history, a missing document has been deleted.
    if (history === this.freshness.homeHistory) return undefined;
    return this.#kept;
  }

  /** Warns of each document that a default replaces, although no publication has removed it. */
  #warnOfDeletes(stored: StoredState, documents: Documents<Of>): void {
    for (const name of this.#current?.values.keys() ?? []) {
      const isMissing = !stored.documents.has(name) && !this.#kept.has(name);
      const hasDefault = documents[name] !== undefined;
      if (!isMissing || !hasDefault) continue;
      const last = stored.versions.newest;
      const isDeletionIntended = last !== undefined && !Object.hasOwn(last.documents, name);
      if (isDeletionIntended) continue;
      warn("QUORATE_DOCUMENT_DELETED", `${this.#path}: the key of ${name} was deleted; its default applies`);
    }
  }

  #setCurrent(state: ReadState<Of>): void {
    if (this.#cache.signal.aborted) return;
    const { documents, history } = state;
    // Never lower the revision: after a document is deleted directly, the remaining ones may all be older.
    const isOlder = this.#hasRead && this.#hasReached(state.revision, history);
    const revision = isOlder ? this.current.revision : state.revision;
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
