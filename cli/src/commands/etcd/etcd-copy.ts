import { ChangeInbox } from "./change-inbox.ts";
import type { EtcdClient } from "./etcd-client.ts";
import { type EtcdChange, type EtcdChanges, EtcdWatch, putOf } from "./etcd-watch.ts";
import type { KeyRange } from "./key-range.ts";

/** The interval between watch progress requests, in milliseconds. */
const POLL_MS = 500;

/** A range of etcd's keys that was read at one revision. */
interface ReadPart {
  /** The last key of the range; undefined for the final range. */
  readonly last: Buffer | undefined;
  readonly revision: number;
}

/** Writes etcd's changes into this cluster. */
export interface CopyTarget {
  /** Also called without changes, about twice a second. */
  write(changes: readonly EtcdChange[]): Promise<void>;
}

/**
 * Copies a range of etcd's keys while they change.
 *
 * Each page is read at the current revision, so the copy may take longer than etcd retains history. A watch
 * started before the first page delivers later changes. Invariant: a change is written only if its key was
 * read before the change; otherwise a later page already includes it.
 */
export class EtcdCopy implements Disposable {
  readonly #etcd: EtcdClient;
  readonly #range: KeyRange;
  readonly #target: CopyTarget;
  #inbox: ChangeInbox<EtcdWatch> | undefined;
  #parts: ReadPart[] = [];
  /** The number of keys in the initial copy, and the number of changes applied afterwards. */
  keys = 0;
  changes = 0;
  /** All changes up to this etcd revision have been copied. */
  revision = 0;

  constructor(etcd: EtcdClient, range: KeyRange, target: CopyTarget) {
    this.#etcd = etcd;
    this.#range = range;
    this.#target = target;
  }

  /** The oldest change received from etcd that has not been copied yet. */
  get pending(): EtcdChange | undefined {
    return this.#inbox?.next;
  }

  /** Copies all existing keys. `progress` is called with their number so far. */
  async all(progress: (keys: number) => void): Promise<void> {
    const first = await this.#etcd.revision(this.#range);
    this.#inbox = new ChangeInbox(new EtcdWatch(this.#etcd, this.#range, first + 1));
    this.revision = first;
    for await (const { entries, revision, more } of this.#etcd.readPages(this.#range)) {
      await this.#target.write(entries.map(putOf));
      this.keys += entries.length;
      this.#parts.push({ last: more ? Buffer.from(entries.at(-1)?.key ?? []) : undefined, revision });
      progress(this.keys);
      await this.#apply(this.#inbox.take());
    }
  }

  /** Applies changes until the copy reaches the revision returned by `until`. May run indefinitely. */
  async follow(until: () => number, signal?: AbortSignal): Promise<void> {
    await this.#apply(this.#inbox?.take() ?? []);
    while (this.revision < until() && signal?.aborted !== true) {
      this.#inbox?.watch.requestProgress();
      await this.#inbox?.wait(POLL_MS, signal);
      await this.#apply(this.#inbox?.take() ?? []);
    }
  }

  [Symbol.dispose](): void {
    this.#inbox?.watch.end();
  }

  async #apply(received: readonly EtcdChanges[]): Promise<void> {
    const due = received.flatMap(({ changes }) => changes.filter((change) => this.#isNew(change)));
    await this.#target.write(due);
    this.changes += due.length;
    this.revision = received.at(-1)?.revision ?? this.revision;
    const last = this.#parts.at(-1);
    // Once an event is newer than the final page, all later events are too, so the page revisions can be
    // dropped. A progress response would not prove this, since it can arrive ahead of events.
    if (last !== undefined && last.last === undefined && (due.at(-1)?.revision ?? 0) > last.revision) {
      this.#parts = [{ last: undefined, revision: 0 }];
    }
  }

  #isNew({ key, revision }: EtcdChange): boolean {
    let [from, to] = [0, this.#parts.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      const last = this.#parts[middle]?.last;
      if (last === undefined || Buffer.compare(last, key) >= 0) to = middle;
      else from = middle + 1;
    }
    const part = this.#parts[from];
    return part !== undefined && revision > part.revision;
  }
}
