import type { StoreReader } from "#common/health/store-reader";
import { directoryOf, isInside } from "#common/key-paths";
import { wholeStore } from "#common/pathless-keys";
import { eachPermitted } from "#common/recipes/each-limited";
import { type ListNames, type Match, searchPaths } from "#common/recipes/path-search";
import { directoryKeyOf, pathOf } from "../../operations/path.ts";
import type { StateReader } from "../../operations/state-reader.ts";
import { type LeaseId, type Right, scopeBelow } from "../../state-machine/index.ts";
import type { Reader } from "./console-client.ts";
import { visitLeasedKeys } from "./leased-keys.ts";
import { isOverRate } from "./pacing.ts";
import { storeReader } from "./store-reader.ts";

/** The limits of one search. The page repeats it every few seconds. */
const PAGES_MAX = 100;
const FOUND_MAX = 1_000;

/** The dependencies of `Finder`. */
export interface FinderParts {
  readonly reader: Reader;
  readonly state: Pick<StateReader, "afterApply" | "auth">;
  readonly user: string;
  /** The directory to search; "" for all that the user may read. */
  readonly path: string;
}

/**
 * Finds and reads the directories of a recipe for one response, which lists them on the coordination page.
 *
 * Invariant: `isAll` is true only if nothing was left out that the user may see.
 */
export class Finder {
  readonly reader: Reader;
  readonly store: StoreReader;
  readonly path: string;
  readonly #state: FinderParts["state"];
  readonly #user: string;
  #isAll = true;
  #isOverRate = false;

  constructor({ reader, state, user, path }: FinderParts) {
    this.reader = reader;
    this.store = storeReader(reader);
    this.path = path;
    this.#state = state;
    this.#user = user;
  }

  get isAll(): boolean {
    return this.#isAll;
  }

  /** Records that the list lacks something. */
  omit(): void {
    this.#isAll = false;
  }

  /** Searches the keys below `within`, and returns the matches on which the user has `right`. */
  async find(match: Match, right: Right = "read", within: string = wholeStore): Promise<string[]> {
    const isInPath = this.path !== "" && (within === wholeStore || isInside(this.path, within));
    if (this.path !== "" && !isInPath && !isInside(within, this.path)) return [];
    const names: ListNames = async (...args) =>
      (await this.#withinRate(() => this.store.names(...args))) ?? { names: [], more: false, partial: false };
    const limits = { pagesMax: PAGES_MAX, foundMax: FOUND_MAX };
    const { found, isAll } = await searchPaths(names, isInPath ? this.path : within, match, limits);
    if (!isAll) this.omit();
    return this.#allowed(right, found);
  }

  /**
   * Finds the directories that the user may read, and that contain a leased key which `isWanted` accepts. A search
   * by name does not know its lease.
   */
  async findLeased(isWanted: (path: string, lease: LeaseId | undefined) => boolean): Promise<string[]> {
    const match = (path: string, isLeased: boolean, lease?: LeaseId) =>
      isLeased && isWanted(path, lease) ? directoryOf(path) : undefined;
    if (this.path !== "") return await this.find(match);
    // Locks and registrations are usually on sessions, so expiring data must not push those off the list.
    const [ofSessions, ofLeases] = [new Set<string>(), new Set<string>()];
    const isWhole = await visitLeasedKeys(this.#state, (key, { id, isSession }) => {
      const found = isSession ? ofSessions : ofLeases;
      const directory = found.size > FOUND_MAX ? undefined : match(pathOf(key), true, id);
      if (directory !== undefined && this.#may("read", { key, recursive: false })) found.add(directory);
    });
    // The leases of others must not hide those in the user's own subtrees.
    if (!isWhole && !this.#may("list", scopeBelow(""))) return await this.find(match);
    const found = [...new Set([...ofSessions, ...ofLeases])];
    if (!isWhole || found.length > FOUND_MAX) this.omit();
    return this.#allowed("read", found.slice(0, FOUND_MAX));
  }

  /** Reads the things that were found. Leaves out those that are denied, or beyond the user's rate limit. */
  async each<Item, Result>(
    items: readonly Item[],
    read: (item: Item) => Promise<Result | undefined>,
  ): Promise<Result[]> {
    const { found, isAll } = await eachPermitted(items, (item) => this.#withinRate(() => read(item)));
    if (!isAll) this.omit();
    return found;
  }

  async #withinRate<Result>(read: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return this.#isOverRate ? undefined : await read();
    } catch (thrown) {
      if (!isOverRate(thrown)) throw thrown;
      this.#isOverRate = true;
      this.omit();
      return undefined;
    }
  }

  /** Leaves out the directories of which a part is denied. Each attempt to read one would be audited. */
  #allowed(right: Right, directories: readonly string[]): string[] {
    const allowed = directories.filter((path) => this.#may(right, scopeBelow(directoryKeyOf(path))));
    if (allowed.length < directories.length) this.omit();
    return allowed;
  }

  /** Whether the user has a right to a key and all below it. */
  mayUse(right: Right, path: string): boolean {
    return this.#may(right, { key: directoryKeyOf(path), recursive: true });
  }

  #may(right: Right, scope: ReturnType<typeof scopeBelow>): boolean {
    const { auth } = this.#state;
    return !auth.isOn || auth.person(this.#user)?.may(right, scope) === true;
  }
}
