import { type Found, type ListPaths, type Match, searchPaths } from "@quorate/common/recipes/path-search";
import { directoryKeyOf, pathOf } from "../../operations/path.js";
import type { StateReader } from "../../operations/state-reader.js";
import type { Reader } from "./console-client.js";
import { visitLeasedKeys } from "./leased-keys.js";
import { placesOf } from "./places.js";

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

/** Finds the directories of recipes, for the lists of the coordination page. */
export class Finder {
  readonly reader: Reader;
  readonly path: string;
  readonly #state: FinderParts["state"];
  readonly #user: string;

  constructor({ reader, state, user, path }: FinderParts) {
    this.reader = reader;
    this.path = path;
    this.#state = state;
    this.#user = user;
  }

  readonly list: (...args: Parameters<ListPaths>) => ReturnType<Reader["list"]> = (path, options) =>
    this.reader.list(path, { ...options, uncounted: true });

  /** Searches all keys at and below `within`. */
  async find(match: Match, within = "/"): Promise<Found<string>> {
    const { auth } = this.#state;
    const everywhere = auth.isOn ? placesOf(auth.person(this.#user)).places : ["/"];
    const places = this.path === "" ? everywhere : [this.path];
    const roots = places.flatMap((place) =>
      isInside(place, within) ? place : isInside(within, place) ? within : [],
    );
    // A rule may deny a part of a granted subtree. Each attempt to list it would fail, and be audited.
    const allowed = roots.filter((root) => this.path !== "" || this.#may("list", root));
    const limits = { pagesMax: PAGES_MAX, foundMax: FOUND_MAX };
    const { found, isAll } = await searchPaths(this.list, allowed, match, limits);
    return { found, isAll: isAll && allowed.length === roots.length };
  }

  /** Finds the directories that the user may read, and that contain a leased key which `isWanted` accepts. */
  async findLeased(isWanted: (...key: Parameters<Match>) => boolean): Promise<Found<string>> {
    const match: Match = (path, lease) =>
      lease !== 0 && isWanted(path, lease) ? directoryOf(path) : undefined;
    if (this.path !== "") return await this.find(match);
    const found = new Set<string>();
    const isWhole = await visitLeasedKeys(this.#state, (key, lease) => {
      const directory = found.size > FOUND_MAX ? undefined : match(pathOf(key), lease);
      if (directory !== undefined && !found.has(directory) && this.#may("read", directory))
        found.add(directory);
    });
    return { found: [...found].sort().slice(0, FOUND_MAX), isAll: isWhole && found.size <= FOUND_MAX };
  }

  #may(right: "list" | "read", directory: string): boolean {
    const { auth } = this.#state;
    if (!auth.isOn) return true;
    return auth.person(this.#user)?.may(right, { key: directoryKeyOf(directory), recursive: true }) === true;
  }
}

function isInside(path: string, directory: string): boolean {
  return directory === "/" || `${path}/`.startsWith(`${directory}/`);
}

/** The parent directory of a path; "/" for a top-level path. */
export function directoryOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/"))) || "/";
}

/** Returns the last segment of a path. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
