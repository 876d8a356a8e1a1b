import { wholeStore } from "../arguments/whole-store.ts";
import { bounds } from "../bounds.ts";
import { inCall } from "../errors/in-call.ts";
import { Compacted, PermissionDenied } from "../errors/quorate-error.ts";
import { Handle } from "../process/handle.ts";
import { interruptible } from "../process/interruptible-generator.ts";
import type { Entry } from "./entry.ts";
import type { GetOptions, ListOptions, ReadOptions } from "./options.ts";
import type { Listing } from "./outcome.ts";

/** Options of `walk`. */
export type WalkOptions = Omit<ListOptions, "recursive" | "limit" | "after">;

/** The entries of a subtree in path order, all as of one revision. Iterate it once. */
export interface Walk extends AsyncIterableIterator<Entry> {
  /** The revision at which all entries are read; undefined until the first page has been read. */
  readonly revision: number | undefined;
}

/** The client methods that a walk uses. */
export interface WalkedClient {
  get(path: string, options?: GetOptions): Promise<Entry | undefined>;
  list(path: string, options?: ListOptions): Promise<Listing>;
}

/**
 * Iterates over a subtree, fetching each page when it is needed, so that at most one page is in memory. All
 * pages are read at the requested revision, or at that of the first page.
 */
export function walkSubtree(client: WalkedClient, path: string, options: WalkOptions): Walk {
  return new SubtreeWalk(client, path, options);
}

class SubtreeWalk extends Handle implements Walk {
  readonly #client: WalkedClient;
  readonly #path: string;
  #options: WalkOptions;
  readonly #entries: AsyncGenerator<Entry, void, undefined>;
  #revision: number | undefined;

  constructor(client: WalkedClient, path: string, options: WalkOptions) {
    super();
    this.#client = client;
    this.#path = path;
    this.#options = options;
    this.#entries = interruptible((signal) => this.#walk(signal), options.signal);
  }

  get revision(): number | undefined {
    return this.#revision;
  }

  toJSON(): { readonly path: string; readonly revision: number | undefined } {
    return { path: this.#path, revision: this.#revision };
  }

  next(): Promise<IteratorResult<Entry, void>> {
    return this.#entries.next();
  }

  return(): Promise<IteratorResult<Entry, void>> {
    return this.#entries.return();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async *#walk(signal: AbortSignal): AsyncGenerator<Entry, void, undefined> {
    this.#options = { ...this.#options, signal };
    let page = await this.#list(undefined);
    // Prefer the requested revision, because `page.revision` is always the store's current revision. A
    // requested revision of 0 means the current one.
    const revision = this.#options.revision || page.revision;
    this.#revision = revision;
    const own = await this.#root(revision);
    if (own !== undefined) yield own;
    for (;;) {
      for (const { entry } of page.nodes) if (entry !== undefined) yield entry;
      const last = page.nodes.at(-1);
      if (!page.more || last === undefined) return;
      page = await this.#list(last.path);
    }
  }

  /**
   * Reads the root key, which a recursive list does not include. The root directory and the whole store are
   * not keys.
   */
  async #root(revision: number): Promise<Entry | undefined> {
    // At revision 0 nothing had been written yet, and a request for it would read the current revision.
    if (this.#path === "/" || this.#path === wholeStore || revision === 0) return undefined;
    return this.#at(this.#path, () =>
      this.#client.get(this.#path, { ...this.#options, ...this.#asOf(revision) }),
    ).catch((error: unknown) => {
      // A permission for the prefix `/app/` does not cover the key `/app`.
      if (error instanceof PermissionDenied) return undefined;
      throw error;
    });
  }

  #list(after: string | undefined): Promise<Listing> {
    return this.#at(after ?? this.#path, () =>
      this.#client.list(this.#path, {
        ...this.#options,
        ...(this.#revision === undefined ? {} : this.#asOf(this.#revision)),
        recursive: true,
        limit: bounds.listPageNodes,
        after,
      }),
    );
  }

  /** A serializable read may be served by another node that has not reached this revision yet. */
  #asOf(revision: number): Pick<ReadOptions, "revision" | "minRevision"> {
    return this.#options.consistency === "serializable" ? { revision, minRevision: revision } : { revision };
  }

  async #at<T>(place: string, read: () => Promise<T>): Promise<T> {
    try {
      return await inCall("walk", read());
    } catch (cause) {
      if (!(cause instanceof Compacted) || this.#revision === undefined) throw cause;
      throw new Compacted(
        `walk ${this.#path}: revision ${this.#revision} was compacted while it was being read, at ${place}: ` +
          "retry with a smaller subtree, consume it faster, or keep more history",
        cause.revision,
        { cause },
      );
    }
  }
}
