import diff from "microdiff";
import {
  type Change,
  type ConfigTransaction,
  publication,
  rollbackChange,
  schemaChange,
  valuesAfter,
} from "#common/recipes/config-publication";
import { compileSchema } from "#common/recipes/config-schema";
import type { StoredState } from "#common/recipes/config-state";
import type { ConfigVersion } from "#common/recipes/config-versions";
import { ConfigPaths } from "#common/recipes/configurations";
import { snapshotText } from "#common/recipes/reader-snapshots";
import type { ErrorBoundary } from "../../errors/error-boundary.ts";
import { inCall } from "../../errors/in-call.ts";
import {
  Compacted,
  type DocumentIssue,
  HistoryChanged,
  Internal,
  InvalidArgument,
  InvalidDocument,
  TooLarge,
  Unavailable,
} from "../../errors/quorate-error.ts";
import { compare } from "../../kv/compare.ts";
import { CompareFailed } from "../../kv/compare-failed.ts";
import { op } from "../../kv/op.ts";
import type { MutationOptions } from "../../kv/options.ts";
import type { TxnOutcome } from "../../kv/outcome.ts";
import type { TxnSpec } from "../../kv/txn.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { Handle } from "../../process/handle.ts";
import { timeLeft } from "../../process/time-left.ts";
import { within } from "../../process/timeout.ts";
import { Cache } from "../cache/cache.ts";
import { fallbackOf, ignoreFallback } from "../cache/fallback.ts";
import type { CacheSource } from "../cache/subtree-feed.ts";
import { configCalls } from "./arguments.ts";
import type { ConfigOptions, PublishOptions } from "./config-options.ts";
import { ConfigReader, type ConfigState, type ReadState } from "./config-reader.ts";
import type { JsonSchema } from "./schemas.ts";
import { type Documents, issuesShown, type PublishedDocuments, type Schemas, validated } from "./schemas.ts";

/** The parts of a client that a configuration uses. */
interface ConfigClient {
  readonly source: CacheSource;
  readonly writer: { txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome> };
  readonly boundary: ErrorBoundary;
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
 * and `problem` gives the reason. The exception is a document that a new history lacks: it keeps its last
 * value, and `stale` is true.
 *
 * @example
 * await using config = await quorate.config("/config/shop", { limits: z.object({ requests: z.number() }) });
 * console.log(config.documents.limits.requests);
 */
export class Config<Of extends Schemas> extends Handle implements AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "config";
  readonly #client: ConfigClient;
  readonly #cache: Cache;
  readonly #path: string;
  readonly #paths: ConfigPaths;
  readonly #schemas: Of;
  readonly #reader: ConfigReader<Of>;

  private constructor(
    client: ConfigClient,
    cache: Cache,
    path: string,
    schemas: Of,
    fallback: ReadState<Of> | undefined,
  ) {
    super();
    this.#client = client;
    this.#cache = cache;
    this.#path = path;
    this.#paths = new ConfigPaths(path);
    this.#schemas = schemas;
    this.#reader = new ConfigReader(cache, path, schemas, fallback);
  }

  /** Reads the documents and keeps them up to date; see `Quorate.config`. */
  static async open<Of extends Schemas>(
    client: ConfigClient,
    path: string,
    schemas: Of,
    options: ConfigOptions,
  ): Promise<Config<Of>> {
    const fallback = await validFallback(path, schemas, options);
    const cache = await Cache.open(client.source, path, options, fallback !== undefined);
    const config = new Config(client, cache, path, schemas, fallback);
    try {
      await config.#reader.start(client.source.historyId);
      return config;
    } catch (error) {
      await cache.close();
      throw error;
    }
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
    return this.#reader.problem;
  }

  /** Milliseconds since a node last confirmed the documents; see `Cache.silentMs`. */
  get silentMs(): number {
    return this.#reader.freshness.silentMs;
  }

  /**
   * Whether the documents may be out of date: some come from `fallback` or from an earlier history, or no
   * node has confirmed them for 15 seconds.
   */
  get stale(): boolean {
    return this.#reader.freshness.isStale;
  }

  /** The current documents as text, to save for a later `fallback`. */
  get snapshot(): string {
    return snapshotText(this.#reader.snapshot);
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
  onChange(...args: [listener: (state: ConfigState<Of>) => void]): () => void {
    const [callback] = configCalls.onChange(...args);
    this.#reader.changeListeners.add(callback);
    return () => this.#reader.changeListeners.delete(callback);
  }

  /**
   * Calls `listener` with every new `problem`; the returned function unsubscribes it. Without a listener, a
   * problem is a process warning.
   */
  onProblem(...args: [listener: (problem: InvalidDocument) => void]): () => void {
    const [callback] = configCalls.onProblem(...args);
    this.#reader.problemListeners.add(callback);
    return () => this.#reader.problemListeners.delete(callback);
  }

  /**
   * Writes some of the documents atomically, and records the result in `versions`. Pass undefined for a
   * document to delete it. When this resolves, `documents` includes the change, unless the cache cannot reach
   * a node. Throws InvalidDocument if a schema rejects a document, CompareFailed if another client published
   * first, TooLarge, or any error of a transaction.
   */
  async publish(
    ...args: [documents: PublishedDocuments<Of>, options?: PublishOptions]
  ): Promise<{ readonly revision: number }> {
    const [documents, options] = configCalls.publish(...args);
    const unknown = Object.keys(documents).find((name) => !Object.hasOwn(this.#schemas, name));
    if (unknown !== undefined) {
      const names = Object.keys(this.#schemas).join(", ");
      throw new InvalidArgument(
        `publish: documents.${unknown}: unknown document; the documents are ${names}`,
      );
    }
    return inCall("publish", this.#publish(new Map(Object.entries(documents)), options));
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
    ...args: [schema: JsonSchema | undefined, options?: MutationOptions]
  ): Promise<{ readonly revision: number }> {
    const [schema, options] = configCalls.keepSchema(...args);
    const stored = this.#stored;
    if (schema === undefined && stored.schema === undefined) return { revision: stored.revision };
    if (schema !== undefined) {
      const check = await compileSchema(schema).catch((cause: Error) => {
        throw new InvalidArgument(`keepSchema: schema: not a valid JSON Schema: ${cause.message}`, { cause });
      });
      this.#assertValid("keepSchema", check(Object.fromEntries(valuesAfter(stored))));
    }
    const { revision, succeeded } = await inCall(
      "keepSchema",
      this.#commit(schemaChange(this.#paths, stored, schema), options),
    );
    if (!succeeded) this.#conflict("keepSchema", stored.revision, "another client published first");
    await this.#shownAt(revision, options);
    return { revision };
  }

  /** The retained versions, newest first: the current one, and up to twenty earlier published ones. */
  versions(...args: []): ConfigVersion[] {
    configCalls.versions(...args);
    const stored = this.#stored;
    const { revision } = stored;
    const versions = [...stored.versions];
    const documents = Object.fromEntries(valuesAfter(stored));
    const [last] = versions;
    // A direct delete does not raise the revision, and a copy writes documents and versions at the same one.
    if (last?.revision === revision && diff(last.documents, documents).length === 0) return versions;
    return [{ revision, note: undefined, ...stored.lastChange, documents }, ...versions];
  }

  /**
   * Returns the differences between two versions, given by their revisions. The later one defaults to the
   * current version. Like `rollback`, throws Compacted for a version that is no longer retained.
   */
  diff(...args: [from: number, to?: number]): ConfigDifference[] {
    const [from, to] = configCalls.diff(...args);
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
    ...args: [revision: number, options?: PublishOptions]
  ): Promise<{ readonly revision: number }> {
    const [revision, options] = configCalls.rollback(...args);
    const { documents } = this.#version(revision);
    const change = rollbackChange(this.#stored, documents);
    const ifRevision = this.problem?.revision ?? this.revision;
    const note = `rolled back to revision ${revision}`;
    return inCall("rollback", this.#publish(change, { ifRevision, note, ...options }));
  }

  /** Stops the updates; the documents stay as they are. Never rejects. */
  close(): Promise<void> {
    return this.#cache.close();
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #current(): ReadState<Of> {
    return this.#reader.current;
  }

  get #stored(): StoredState {
    if (this.#reader.freshness.isLoaded) return this.#reader.stored;
    throw new Unavailable(`config ${this.#path}: no node has responded yet; only the fallback can be read`);
  }

  /** Commits a change, whose conditions are valid only in the history that the cache has read. */
  #commit(change: ConfigTransaction, options: MutationOptions): Promise<TxnOutcome> {
    const { source, writer, boundary } = this.#client;
    const { history } = this.#cache;
    const hasCacheMoved = history !== undefined && history !== source.historyId;
    if (!hasCacheMoved) return writer.txn(txnSpecOf(change), options);
    const message = `config ${this.#path}: the cluster was replaced; publish with a new client`;
    return boundary.rethrow(new HistoryChanged(message));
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
    const remaining = timeLeft({ timeoutMs: mutation.timeoutMs ?? this.#client.source.requestTimeoutMs });
    const stored = this.#stored;
    this.#assertNotNewer(stored, ifRevision);
    await this.#validateChange(stored, change, mutation);
    const published = publication(this.#paths, stored, change, note);
    if ("tooLarge" in published) throw new TooLarge(`publish: ${published.tooLarge}`);
    const outcome = await this.#commit(published, { ...mutation, ...remaining() });
    const { revision } = outcome;
    if (!outcome.succeeded) this.#conflict("publish", ifRevision, "another client published first");
    await this.#shownAt(revision, { signal: mutation.signal, ...remaining() });
    return { revision };
  }

  /** Throws CompareFailed if the stored state is newer than the one that a publication is based on. */
  #assertNotNewer({ revision }: StoredState, ifRevision: number): void {
    if (revision <= ifRevision) return;
    const isInvalid = this.problem?.revision === revision;
    const advice = isInvalid
      ? `, which is not valid: pass ifRevision ${revision} to replace it, or roll back`
      : "";
    this.#conflict("publish", ifRevision, `the current revision is ${revision}${advice}`);
  }

  /** Throws InvalidDocument unless the client's schemas and the stored one accept the result of `change`. */
  async #validateChange(stored: StoredState, change: Change, options: CallOptions): Promise<void> {
    const unreadable = stored.issues.filter(({ document }) => !change.has(document));
    const { issues } = await within(
      validated(this.#schemas, valuesAfter(stored, change), unreadable),
      `publish ${this.#path}: schema validation did not finish`,
      options,
      this.#client.source.requestTimeoutMs,
    );
    if (issues !== undefined) {
      throw new InvalidDocument(`publish ${this.#path}: ${issuesShown(issues)}`, issues, undefined);
    }
    if (stored.schema !== undefined) {
      const check = await compileSchema(parsed(stored.schema.text));
      this.#assertValid("publish", check(Object.fromEntries(valuesAfter(stored, change))));
    }
  }

  /** Waits until the cache shows a change, or until the timeout. The change is committed in either case. */
  async #shownAt(revision: number, options: CallOptions): Promise<void> {
    const { requestTimeoutMs } = this.#client.source;
    const shown = this.#cache.reach(revision, options).then(() => this.#reader.catchingUp);
    await within(shown, "publish", options, requestTimeoutMs).catch(() => undefined);
  }

  /** Throws InvalidDocument if validation against the stored schema found issues. */
  #assertValid(action: string, issues: readonly DocumentIssue[]): void {
    if (issues.length === 0) return;
    const message = `${action} ${this.#path}: the schema stored in the cluster rejects ${issuesShown(issues)}`;
    throw new InvalidDocument(message, issues, undefined);
  }

  #conflict(action: string, revision: number, why: string): never {
    const message = `${action} ${this.#path}: the configuration has changed since revision ${revision}: ${why}`;
    throw new CompareFailed(message, undefined);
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

/** The state in the option `fallback`, if the schemas accept it. */
async function validFallback<Of extends Schemas>(
  path: string,
  schemas: Of,
  options: ConfigOptions,
): Promise<ReadState<Of> | undefined> {
  const saved = fallbackOf(path, options);
  if (saved === undefined) return undefined;
  const { documents, issues } = await validated(schemas, saved.values);
  return issues === undefined ? { ...saved, documents } : ignoreFallback(path, issuesShown(issues));
}

/** Converts a configuration transaction to a TxnSpec. */
function txnSpecOf({ expected, writes }: ConfigTransaction): TxnSpec {
  return {
    compares: expected.map(([path, modRevision]) => compare.modRevision(path).equals(modRevision)),
    then: writes.map(([path, text]) => (text === undefined ? op.delete(path) : op.put(path, text))),
  };
}
