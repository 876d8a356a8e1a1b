import type { Entry, op, Quorate, Watch, WatchEvent, WatchProgress } from "#sdk";
import { bytesOfName, nameOfBytes, wholeStore } from "../keys/foreign-names.ts";
import { ChangeInbox } from "./change-inbox.ts";
import type { CopyLease } from "./copy-lease.ts";
import type { EtcdChange, EtcdChanges } from "./etcd-watch.ts";
import { type Checkpoint, isLeased, type MirrorKeys, type MirrorSide, POLL_MS } from "./mirror-side.ts";
import { withRetry } from "./retry.ts";

/** The Quorate side of the mirror. The mirror's own transactions are those that wrote the checkpoint key. */
export class StoreSide implements MirrorSide, AsyncDisposable {
  readonly #client: Quorate;
  readonly #op: typeof op;
  readonly #keys: MirrorKeys;
  readonly #lease: CopyLease;
  readonly #watch: Watch<WatchEvent | WatchProgress>;
  /** Revisions written by the mirror that the watch has not delivered yet. */
  readonly #own: Set<number>;
  readonly #inbox: ChangeInbox<AsyncIterable<EtcdChanges>>;
  #revision: number;

  private constructor(
    client: Quorate,
    operations: typeof op,
    { path, keys, lease, from }: Watched,
    own: ReadonlySet<number>,
  ) {
    this.#client = client;
    this.#op = operations;
    this.#keys = keys;
    this.#lease = lease;
    this.#own = new Set(own);
    this.#revision = from - 1;
    const options = { recursive: true, fromRevision: from, progress: true } as const;
    this.#watch = client.watch(path ?? wholeStore, options);
    this.#inbox = new ChangeInbox(convertEvents(this.#watch, path));
  }

  /** Watches the keys below a path, or all keys, starting at revision `from`. */
  static async open(client: Quorate, operations: typeof op, watched: Watched): Promise<StoreSide> {
    const own = new Set<number>();
    const versions = client.history(nameOfBytes(watched.keys.checkpoint), { fromRevision: watched.from });
    for await (const { kind, revision } of versions) if (kind === "put") own.add(revision);
    return new StoreSide(client, operations, watched, own);
  }

  take(): { readonly changes: readonly EtcdChange[]; readonly revision: number } {
    const received = this.#inbox.take();
    // The revisions of all the mirror's own transactions are known by now, so they can be filtered out.
    const changes = received
      .flatMap((each) => each.changes)
      .filter(({ revision }) => !this.#own.has(revision));
    this.#revision = received.at(-1)?.revision ?? this.#revision;
    for (const revision of this.#own) if (revision <= this.#revision) this.#own.delete(revision);
    return { changes, revision: this.#revision };
  }

  async wait(signal: AbortSignal): Promise<void> {
    await this.#inbox.wait(POLL_MS, signal);
  }

  async read(keys: readonly Uint8Array[]): Promise<readonly (EtcdChange | undefined)[]> {
    return await Promise.all(
      keys.map(async (key) => {
        const entry = await withRetry(() => this.#client.get(nameOfBytes(Buffer.from(key))));
        return entry && changeOf(key, entry.modRevision, entry);
      }),
    );
  }

  async write(changes: readonly EtcdChange[], checkpoint: Checkpoint): Promise<void> {
    await this.#lease.use(changes.some(isLeased), async (id) => {
      const leased = { lease: Number(id) };
      const operations = changes.map(({ key, value, lease }) => {
        const name = nameOfBytes(Buffer.from(key));
        return value === undefined
          ? this.#op.delete(name)
          : this.#op.put(name, value, lease === 0n ? {} : leased);
      });
      const then = [
        this.#op.put(nameOfBytes(this.#keys.checkpoint), JSON.stringify(checkpoint)),
        ...(id === 0n ? [] : [this.#op.put(nameOfBytes(this.#keys.marker), "", leased)]),
        ...operations,
      ];
      const { revision } = await withRetry(() => this.#client.txn({ then }));
      this.#own.add(revision);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#watch[Symbol.asyncDispose]();
  }
}

/** Converts the watch events below a path to the format of the etcd watch. */
async function* convertEvents(
  watch: Watch<WatchEvent | WatchProgress>,
  path: string | undefined,
): AsyncGenerator<EtcdChanges, void, undefined> {
  let changes: EtcdChange[] = [];
  for await (const event of watch) {
    if (event.kind === "progress") {
      yield { changes: [], revision: event.revision };
      continue;
    }
    const { entry, revision } = event;
    if (event.path !== path) changes.push(changeOf(bytesOfName(event.path), revision, entry));
    // More events of this revision follow.
    if ((watch.revision ?? 0) < revision) continue;
    yield { changes, revision };
    changes = [];
  }
}

function changeOf(key: Uint8Array, revision: number, entry: Entry | undefined): EtcdChange {
  const { value, createRevision = 0, version = 0 } = entry ?? {};
  return {
    key,
    value,
    lease: BigInt(entry?.exactLease ?? entry?.lease ?? 0),
    revision,
    createRevision,
    version,
  };
}

/** The scope of the mirror's watch. */
export interface Watched {
  /** The watched directory; undefined for all keys. */
  readonly path: string | undefined;
  readonly keys: MirrorKeys;
  readonly lease: CopyLease;
  readonly from: number;
}
