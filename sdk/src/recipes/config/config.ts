import diff from "microdiff";
import {
  type Change,
  changed,
  publication,
  rollbackChange,
  schemaChange,
} from "#common/recipes/config-publication";
import { compileSchema } from "#common/recipes/config-schema";
import { type ConfigVersion, readStoredState, type StoredState } from "#common/recipes/config-state";
import { ConfigPaths } from "#common/recipes/configurations";
import {
  Compacted,
  type DocumentIssue,
  Internal,
  InvalidArgument,
  InvalidDocument,
  TooLarge,
} from "../../errors/quorate-error.js";
import { CompareFailed } from "../../kv/compare-failed.js";
import type { MutationOptions } from "../../kv/options.js";
import type { TxnOutcome } from "../../kv/outcome.js";
import type { TxnSpec } from "../../kv/txn.js";
import { onAbort } from "../../process/abort-listeners.js";
import type { CallOptions } from "../../process/call-options.js";
import { Handle } from "../../process/handle.js";
import { notifyAll } from "../../process/notify-all.js";
import { timeLeft } from "../../process/time-left.js";
import { within } from "../../process/timeout.js";
import { Cache } from "../cache/cache.js";
import type { CachedClient } from "../cache/subtree-feed.js";
import { configCalls } from "./arguments.js";
import type { ConfigOptions, PublishOptions } from "./config-options.js";
import type { JsonSchema } from "./schemas.js";
import { type Documents, issuesShown, type PublishedDocuments, type Schemas, validated } from "./schemas.js";
import { txnSpecOf } from "./transaction.js";

/** The client methods that a configuration uses. */
export interface ConfigClient extends CachedClient {
  txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome>;
}

/** A valid state of a configuration: all of its documents as they were at one revision. */
export interface ConfigState<Of extends Schemas> {
  readonly documents: Documents<Of>;
  readonly revision: number;
  /** The history ID that `revision` belongs to. Revisions under different history IDs are not comparable. */
  readonly history: string | undefined;
}

/** A value that differs between two states of a configuration. */
export interface ConfigDifference {
  /** The name of the document, then the path to the value in it. */
  readonly path: readonly (string | number)[];
  /** The old value; undefined if the value was added. */
  readonly from: unknown;
  /** The new value; undefined if the value was removed. */
  readonly to: unknown;
}

/**
 * A set of related, typed documents under one directory, kept up to date.
 *
 * Invariant: `documents` all come from one revision, are all valid, and never go back to an older revision
 * within the same history. If a newer version has an invalid document, the last valid version stays in place,
 * and `problem` gives the reason.
 *
 * @example
 * await using config = await quorate.config("/config/shop", { limits: z.object({ requests: z.number() }) });
 * console.log(config.documents.limits.requests);
 */
export class Config<Of extends Schemas> extends Handle implements AsyncDisposable {
  readonly #client: ConfigClient;
  readonly #cache: Cache;
  readonly #path: string;
  readonly #paths: ConfigPaths;
  readonly #schemas: Of;
  readonly #changeListeners = new Set<(state: ConfigState<Of>) => void>();
  readonly #problemListeners = new Set<(problem: InvalidDocument) => void>();
  #shown: ConfigState<Of> | undefined;
  #problem: InvalidDocument | undefined;
  /** Whether a newer state is waiting to be processed. */
  #behind = false;
  #catchingUp: Promise<void> | undefined;

  private constructor(client: ConfigClient, cache: Cache, path: string, schemas: Of) {
    super();
    this.#client = client;
    this.#cache = cache;
    this.#path = path;
    this.#paths = new ConfigPaths(path);
    this.#schemas = schemas;
    cache.onChange(() => void this.#catchUp());
  }

  /** Reads the documents and keeps them up to date; see `Quorate.config`. */
  static async open<Of extends Schemas>(
    client: ConfigClient,
    path: string,
    schemas: Of,
    options: ConfigOptions,
  ): Promise<Config<Of>> {
    const cache = await Cache.open(client, path, options);
    const config = new Config(client, cache, path, schemas);
    await config.#catchUp();
    if (config.#shown !== undefined) return config;
    const reason: unknown = config.#problem ?? cache.signal.reason;
    await cache.close();
    throw reason;
  }

  /**
   * The documents by name: a new object after every change. They remain available after `close`. All readers
   * share them: do not modify them.
   */
  get documents(): Documents<Of> {
    return this.#current.documents;
  }

  /** The revision at which the current documents were written. */
  get revision(): number {
    return this.#current.revision;
  }

  /** The history ID that `revision` belongs to, or undefined if the cluster has none yet. */
  get history(): string | undefined {
    return this.#current.history;
  }

  /** The validation error of the newest version; undefined if that version is valid. */
  get problem(): InvalidDocument | undefined {
    return this.#problem;
  }

  /** Milliseconds since a node last confirmed the documents; see `Cache.silentMs`. */
  get silentMs(): number {
    return this.#cache.silentMs;
  }

  /** Aborted when the documents stop receiving updates. The abort reason gives the cause. */
  get signal(): AbortSignal {
    return this.#cache.signal;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    const { revision, history } = this.#current;
    return { path: this.#path, revision, history, documents: Object.keys(this.#schemas) };
  }

  /** Calls `listener` with every new valid state; the returned function unsubscribes it. */
  onChange(...given: [listener: (state: ConfigState<Of>) => void]): () => void {
    const [callback] = configCalls.onChange(...given);
    this.#changeListeners.add(callback);
    return () => this.#changeListeners.delete(callback);
  }

  /** Calls `listener` with every new `problem`; the returned function unsubscribes it. */
  onProblem(...given: [listener: (problem: InvalidDocument) => void]): () => void {
    const [callback] = configCalls.onProblem(...given);
    this.#problemListeners.add(callback);
    return () => this.#problemListeners.delete(callback);
  }

  /**
   * Writes some of the documents atomically, and records the result in `versions`. Pass undefined for a
   * document to delete it. When this resolves, `documents` includes the change, unless the cache cannot reach
   * a node. Throws InvalidDocument if a schema rejects a document, CompareFailed if another client published
   * first, TooLarge, or any error of a transaction.
   */
  async publish(
    ...given: [documents: PublishedDocuments<Of>, options?: PublishOptions]
  ): Promise<{ readonly revision: number }> {
    const [documents, options] = configCalls.publish(...given);
    const unknown = Object.keys(documents).find((name) => !Object.hasOwn(this.#schemas, name));
    if (unknown !== undefined) {
      const names = Object.keys(this.#schemas).join(", ");
      throw new InvalidArgument(
        `publish: documents.${unknown}: unknown document; the documents are ${names}`,
      );
    }
    return this.#publish(new Map(Object.entries(documents)), options);
  }

  /**
   * The JSON Schema that is stored in the cluster and applies to every publisher, including the CLI;
   * undefined if there is none.
   */
  get schema(): JsonSchema | undefined {
    const { schema } = this.#stored;
    return schema === undefined ? undefined : parsed(schema.text);
  }

  /**
   * Stores a JSON Schema in the cluster for an object that maps names to documents. Every later publish must
   * match it, in addition to the publisher's own schemas. `undefined` removes it. Throws InvalidDocument if
   * the current documents do not match it, and CompareFailed if another client publishes concurrently.
   *
   * @example
   * await config.keepSchema(z.toJSONSchema(z.object({ limits: z.object({ requests: z.number() }) })));
   */
  async keepSchema(
    ...given: [schema: JsonSchema | undefined, options?: MutationOptions]
  ): Promise<{ readonly revision: number }> {
    const [schema, options] = configCalls.keepSchema(...given);
    const stored = this.#stored;
    if (schema === undefined && stored.schema === undefined) return { revision: stored.revision };
    if (schema !== undefined) {
      const check = await compileSchema(schema).catch((cause: Error) => {
        throw new InvalidArgument(`keepSchema: schema: not a valid JSON Schema: ${cause.message}`, { cause });
      });
      this.#mustPass("keepSchema", check(Object.fromEntries(changed(stored))));
    }
    const { revision, succeeded } = await this.#client.txn(
      txnSpecOf(schemaChange(this.#paths, stored, schema)),
      options,
    );
    if (!succeeded) this.#refuse("keepSchema", stored.revision, "another client published first");
    await this.#shownAt(revision, options);
    return { revision };
  }

  /** The retained versions, newest first: the current one, and up to twenty earlier published ones. */
  versions(...given: []): ConfigVersion[] {
    configCalls.versions(...given);
    const stored = this.#stored;
    const { revision, versions } = stored;
    const present = changed(stored);
    const [last] = versions;
    // A document that is deleted directly, without `publish`, does not raise the revision, so compare the
    // document counts too.
    if (last?.revision === revision && Object.keys(last.documents).length === present.size)
      return [...versions];
    return [{ revision, note: undefined, documents: Object.fromEntries(present) }, ...versions];
  }

  /**
   * Returns the differences between two versions, given by their revisions. The later one defaults to the
   * current version. Like `rollback`, throws Compacted for a version that is no longer retained.
   */
  diff(...given: [from: number, to?: number]): ConfigDifference[] {
    const [from, to] = configCalls.diff(...given);
    const later = to === undefined ? this.versions()[0] : this.#version(to);
    return diff(this.#version(from).documents, later?.documents ?? {}).map((each) => ({
      path: each.path,
      from: each.type === "CREATE" ? undefined : each.oldValue,
      to: each.type === "REMOVE" ? undefined : each.value,
    }));
  }

  /**
   * Publishes all documents of an earlier version again. Throws CompareFailed if the configuration has
   * changed since the newest version, valid or not, that this client has seen.
   */
  async rollback(
    ...given: [revision: number, options?: PublishOptions]
  ): Promise<{ readonly revision: number }> {
    const [revision, options] = configCalls.rollback(...given);
    const { documents } = this.#version(revision);
    const change = rollbackChange(this.#stored, documents);
    const ifRevision = this.problem?.revision ?? this.revision;
    return this.#publish(change, { ifRevision, note: `rolled back to revision ${revision}`, ...options });
  }

  /** Stops the updates; the documents stay as they are. Never rejects. */
  close(): Promise<void> {
    return this.#cache.close();
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #current(): ConfigState<Of> {
    if (this.#shown === undefined)
      throw new Internal(`config ${this.#path}: the documents have not been loaded yet`);
    return this.#shown;
  }

  get #stored(): StoredState {
    return readStoredState(this.#paths, this.#cache.entries());
  }

  #version(revision: number): ConfigVersion {
    const versions = this.versions();
    // If two versions have this revision, prefer the published one.
    const found = versions.findLast((each) => each.revision === revision);
    if (found !== undefined) return found;
    const kept = versions.map((each) => each.revision);
    const message = `config ${this.#path}: revision ${revision} is not kept; the kept revisions are ${kept.join(", ")}`;
    throw new Compacted(message, kept.at(-1) ?? 0);
  }

  async #publish(change: Change, options: PublishOptions): Promise<{ readonly revision: number }> {
    const { ifRevision = this.revision, note, ...mutation } = options;
    const left = timeLeft({ timeoutMs: mutation.timeoutMs ?? this.#client.requestTimeoutMs });
    const stored = this.#stored;
    if (stored.revision > ifRevision) {
      const isKnown = this.problem?.revision === stored.revision;
      const way = isKnown
        ? `, which is not valid: pass ifRevision ${stored.revision} to replace it, or roll back`
        : "";
      this.#refuse("publish", ifRevision, `the current revision is ${stored.revision}${way}`);
    }
    const unreadable = stored.issues.filter(({ document }) => !change.has(document));
    const { issues } = await within(
      validated(this.#schemas, changed(stored, change), unreadable),
      `publish ${this.#path}: schema validation did not finish`,
      mutation,
      this.#client.requestTimeoutMs,
    );
    if (issues !== undefined) {
      throw new InvalidDocument(`publish ${this.#path}: ${issuesShown(issues)}`, issues, undefined);
    }
    if (stored.schema !== undefined) {
      const check = await compileSchema(parsed(stored.schema.text));
      this.#mustPass("publish", check(Object.fromEntries(changed(stored, change))));
    }
    const published = publication(this.#paths, stored, change, note);
    if ("tooLarge" in published) throw new TooLarge(`publish: ${published.tooLarge}`);
    const outcome = await this.#client.txn(txnSpecOf(published), { ...mutation, ...left() });
    const { revision } = outcome;
    if (!outcome.succeeded) this.#refuse("publish", ifRevision, "another client published first");
    await this.#shownAt(revision, { signal: mutation.signal, ...left() });
    return { revision };
  }

  /** Waits until the cache shows a change, or until the timeout. The change is committed in either case. */
  async #shownAt(revision: number, options: CallOptions): Promise<void> {
    const { requestTimeoutMs } = this.#client;
    const shown = this.#cache.reach(revision, options).then(() => this.#catchingUp);
    await within(shown, "publish", options, requestTimeoutMs).catch(() => undefined);
  }

  /** Throws InvalidDocument if validation against the stored schema found issues. */
  #mustPass(action: string, issues: readonly DocumentIssue[]): void {
    if (issues.length === 0) return;
    const message = `${action} ${this.#path}: the schema stored in the cluster rejects ${issuesShown(issues)}`;
    throw new InvalidDocument(message, issues, undefined);
  }

  #refuse(action: string, revision: number, why: string): never {
    const message = `${action} ${this.#path}: the configuration has changed since revision ${revision}: ${why}`;
    throw new CompareFailed(message, undefined);
  }

  /** Validates new states one at a time until it reaches the newest, so that they are applied in order. */
  #catchUp(): Promise<void> {
    this.#behind = true;
    this.#catchingUp ??= this.#readStates();
    return this.#catchingUp;
  }

  async #readStates(): Promise<void> {
    while (this.#behind && !this.signal.aborted) {
      this.#behind = false;
      await endOf(this.#readState(this.#stored, this.#cache.history), this.signal);
    }
    this.#catchingUp = undefined;
  }

  async #readState(stored: StoredState, history: string | undefined): Promise<void> {
    const { revision, versions } = stored;
    const { documents, issues } = await validated(this.#schemas, changed(stored), stored.issues);
    if (issues === undefined) {
      const before = this.#shown;
      // Ignore changes to keys in the directory that are not documents.
      const isSame =
        before !== undefined &&
        before.history === history &&
        revision <= before.revision &&
        diff(before.documents, documents).length === 0;
      if (isSame && this.#problem === undefined) return;
      this.#problem = undefined;
      this.#show({ documents, revision, history });
      return;
    }
    const message = `config ${this.#path}: the version at revision ${revision} is not valid: ${issuesShown(issues)}`;
    this.#problem = new InvalidDocument(message, issues, revision);
    notifyAll(this.#problemListeners, this.#problem);
    // A newly started client has no previous valid state, so fall back to the newest valid published version.
    for (const version of this.#shown === undefined ? versions : []) {
      const earlier = await validated(this.#schemas, new Map(Object.entries(version.documents)));
      if (earlier.issues !== undefined) continue;
      this.#show({ documents: earlier.documents, revision: version.revision, history });
      return;
    }
  }

  #show(state: ConfigState<Of>): void {
    if (this.signal.aborted) return;
    const before = this.#shown;
    // Never lower the revision: after a document is deleted directly, the remaining ones may all be older.
    const revision =
      before?.history === state.history ? Math.max(before?.revision ?? 0, state.revision) : state.revision;
    this.#shown = { ...state, revision };
    notifyAll(this.#changeListeners, this.#shown);
  }
}

/** Parses a stored schema. Throws Internal if it is invalid, which `keepSchema` never writes. */
function parsed(text: string): JsonSchema {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new Internal("the schema stored in the cluster is not valid JSON; replace it", { cause });
  }
}

/** Resolves when `work` has ended, or `signal` is aborted. */
function endOf(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const forget = onAbort(signal, resolve);
    work.then(resolve, reject).finally(forget);
  });
}
