import { directoryOf, isInside } from "@quorate/common/key-paths";
import { eachLimited } from "@quorate/common/recipes/each-limited";
import { type ListPaths, type Match, searchPaths } from "@quorate/common/recipes/path-search";
import { directoryKeyOf, pathOf } from "../../operations/path.js";
import type { StateReader } from "../../operations/state-reader.js";
import type { Key } from "../../state-machine/index.js";
import type { Reader } from "./console-client.js";
import { visitLeasedKeys } from "./leased-keys.js";
import { isOverRate } from "./pacing.js";
import { placesOf } from "./places.js";

/** The limits of one search. The page repeats it every few seconds. */
const PAGES_MAX = 100;
const FOUND_MAX = 1_000;

type Right = "list" | "read";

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
  readonly path: string;
  readonly #state: FinderParts["state"];
  readonly #user: string;
  #isAll = true;
  #isOverRate = false;

  constructor({ reader, state, user, path }: FinderParts) {
    this.reader = reader;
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

  readonly list: (...args: Parameters<ListPaths>) => ReturnType<Reader["list"]> = (path, options) =>
    this.reader.list(path, { ...options, uncounted: true });

  /** Searches the keys at and below `within`, and returns the matches on which the user has `right`. */
  async find(match: Match, right: Right = "read", within = "/"): Promise<string[]> {
    const roots = this.#places.flatMap((place) => {
      if (isInside(place, within)) return place;
      return isInside(within, place) ? within : [];
    });
    const list: ListPaths = async (...args) =>
      (await this.#withinRate(() => this.list(...args))) ?? { nodes: [], more: false };
    // The error of a path that the user has typed is shown.
    const listed = this.path === "" ? this.#allowed("list", roots) : roots;
    const { found, isAll } = await searchPaths(list, listed, match, {
      pagesMax: PAGES_MAX,
      foundMax: FOUND_MAX,
    });
    if (!isAll) this.omit();
    return this.#allowed(right, found);
  }

  /** Finds the directories that the user may read, and that contain a leased key which `isWanted` accepts. */
  async findLeased(isWanted: (...key: Parameters<Match>) => boolean): Promise<string[]> {
    const match: Match = (path, lease) =>
      lease !== 0 && isWanted(path, lease) ? directoryOf(path) : undefined;
    if (this.path !== "") return await this.find(match);
    // Locks and registrations are usually on sessions, so expiring data must not push those off the list.
    const [ofSessions, ofLeases] = [new Set<string>(), new Set<string>()];
    const isWhole = await visitLeasedKeys(this.#state, (key, { id, isSession }) => {
      const found = isSession ? ofSessions : ofLeases;
      const directory = found.size > FOUND_MAX ? undefined : match(pathOf(key), id);
      if (directory !== undefined && this.#may("read", { key, recursive: false })) found.add(directory);
    });
    // The leases of others must not hide those in the user's own subtrees.
    if (!isWhole && !this.#places.includes("/")) return await this.find(match);
    const found = [...new Set([...ofSessions, ...ofLeases])];
    if (!isWhole || found.length > FOUND_MAX) this.omit();
    return this.#allowed("read", found.slice(0, FOUND_MAX));
  }

  /** Reads the things that were found. Leaves out those that the user's rate limit has no room for. */
  async each<Item, Result>(
    items: readonly Item[],
    read: (item: Item) => Promise<Result | undefined>,
  ): Promise<Result[]> {
    const results = await eachLimited(items, (item) => this.#withinRate(() => read(item)));
    return results.filter((result) => result !== undefined);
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

  get #places(): readonly string[] {
    if (this.path !== "") return [this.path];
    const { auth } = this.#state;
    return auth.isOn ? placesOf(auth.person(this.#user)).places : ["/"];
  }

  /** Leaves out the directories of which a part is denied. Each attempt to read one would be audited. */
  #allowed(right: Right, directories: readonly string[]): string[] {
    const allowed = directories.filter((path) =>
      this.#may(right, { key: directoryKeyOf(path), recursive: true }),
    );
    if (allowed.length < directories.length) this.omit();
    return allowed;
  }

  #may(right: Right, scope: { readonly key: Key; readonly recursive: boolean }): boolean {
    const { auth } = this.#state;
    return !auth.isOn || auth.person(this.#user)?.may(right, scope) === true;
  }
}
