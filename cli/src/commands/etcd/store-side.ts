import type { op, Quorate, Watch, WatchEvent, WatchProgress } from "@quorate/sdk";
import { bytesOfName, nameOfBytes, wholeStore } from "../keys/foreign-names.js";
import { ChangeInbox } from "./change-inbox.js";
import type { EtcdChange, EtcdChanges } from "./etcd-watch.js";
import { LOOK_MS, type MirrorSide, type Place } from "./mirror-side.js";
import { patiently } from "./patience.js";

/** The side of this cluster. The mirror's own transactions are those that the place was written by. */
export class StoreSide implements MirrorSide, AsyncDisposable {
  readonly #client: Quorate;
  readonly #op: typeof op;
  readonly #placeName: string;
  readonly #watch: Watch<WatchEvent | WatchProgress>;
  /** Revisions of its own that the watch has yet to tell. */
  readonly #own: Set<number>;
  readonly #inbox: ChangeInbox<AsyncIterable<EtcdChanges>>;
  #revision: number;

  private constructor(
    client: Quorate,
    operations: typeof op,
    { path, placeKey, from }: Watched,
    own: ReadonlySet<number>,
  ) {
    this.#client = client;
    this.#op = operations;
    this.#placeName = nameOfBytes(placeKey);
    this.#own = new Set(own);
    this.#revision = from - 1;
    const options = { recursive: true, fromRevision: from, progress: true } as const;
    this.#watch = client.watch(path ?? wholeStore, options);
    this.#inbox = new ChangeInbox(changesIn(this.#watch, path));
  }

  /** Tells the changes below a path, or all, from the revision `from` on. */
  static async open(client: Quorate, operations: typeof op, watched: Watched): Promise<StoreSide> {
    const own = new Set<number>();
    const versions = client.history(nameOfBytes(watched.placeKey), { fromRevision: watched.from });
    for await (const { revision } of versions) own.add(revision);
    return new StoreSide(client, operations, watched, own);
  }

  take(): { readonly changes: readonly EtcdChange[]; readonly revision: number } {
    const told = this.#inbox.take();
    // By now the revisions of all transactions are known.
    const changes = told.flatMap((each) => each.changes).filter(({ revision }) => !this.#own.has(revision));
    this.#revision = told.at(-1)?.revision ?? this.#revision;
    for (const revision of this.#own) if (revision <= this.#revision) this.#own.delete(revision);
    return { changes, revision: this.#revision };
  }

  async any(signal: AbortSignal): Promise<void> {
    await this.#inbox.any(LOOK_MS, signal);
  }

  async newest(changes: readonly EtcdChange[]): Promise<readonly EtcdChange[]> {
    const present = await Promise.all(
      changes.map(({ key }) => patiently(() => this.#client.get(nameOfBytes(Buffer.from(key))))),
    );
    return changes.filter(({ value, revision }, at) => {
      const entry = present[at];
      return entry === undefined ? value === undefined : entry.modRevision === revision;
    });
  }

  async write(changes: readonly EtcdChange[], place: Place): Promise<void> {
    const operations = changes.map(({ key, value }) => {
      const name = nameOfBytes(Buffer.from(key));
      return value === undefined ? this.#op.delete(name) : this.#op.put(name, value);
    });
    const then = [this.#op.put(this.#placeName, JSON.stringify(place)), ...operations];
    const { revision } = await patiently(() => this.#client.txn({ then }));
    this.#own.add(revision);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#watch[Symbol.asyncDispose]();
  }
}

/** What a watch delivers below a path, as the watch of etcd tells it. */
async function* changesIn(
  watch: AsyncIterable<WatchEvent | WatchProgress>,
  path: string | undefined,
): AsyncGenerator<EtcdChanges, void, undefined> {
  for await (const event of watch) {
    if (event.kind === "progress") {
      yield { changes: [], revision: event.revision };
      continue;
    }
    const value = event.kind === "put" ? event.entry.value : undefined;
    const change = { key: bytesOfName(event.path), value, lease: 0n, revision: event.revision };
    // Others of the same revision may follow.
    yield { changes: event.path === path ? [] : [change], revision: event.revision - 1 };
  }
}

/** What is watched. */
export interface Watched {
  /** Undefined for everything. */
  readonly path: string | undefined;
  readonly placeKey: Buffer;
  readonly from: number;
}
