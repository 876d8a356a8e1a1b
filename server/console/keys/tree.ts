import { directoryOf, isInside, nameOf } from "#common/key-paths";
import { wholeStore } from "#common/pathless-keys";
import type { ChildrenResponse, TreeNode } from "../api/messages.ts";

/** The number of nodes per page. */
const PAGE_NODES = 200;
/** The maximum number of loaded nodes per directory. Beyond it, new pages evict the first ones. */
export const KEPT_NODES_MAX = 5_000;

/**
 * Lists the children of a directory that come after a path; undefined if they cannot be read now. Never
 * rejects.
 */
export type ListChildren = (
  path: string,
  after: string,
  limit: number,
) => Promise<ChildrenResponse | undefined>;

interface Directory {
  /** Only the children after this path are loaded; "" if they start at the first. */
  readonly after: string;
  readonly children: readonly TreeNode[];
  readonly more: boolean;
}

/** One line of the tree. */
export type Row =
  | { readonly kind: "node"; readonly node: TreeNode; readonly level: number; readonly isOpen: boolean }
  /** A placeholder for unloaded children before or after the loaded ones. */
  | { readonly kind: "before" | "after"; readonly directory: string; readonly level: number };

/**
 * The expanded part of the key namespace. Its size depends on what the user has opened, not on the size of
 * the store.
 */
export class Tree {
  readonly #list: ListChildren;
  readonly #changed: () => void;
  readonly #open = new Map<string, Directory>();
  readonly #loading = new Map<string, Promise<string | undefined>>();
  readonly roots: readonly string[];
  #rows: readonly Row[] | undefined;
  #hasPathless = false;

  constructor(roots: readonly string[], list: ListChildren, changed: () => void) {
    this.roots = roots;
    this.#list = list;
    this.#changed = changed;
  }

  get rows(): readonly Row[] {
    this.#rows ??= this.roots.flatMap((root) => {
      if (root === "/") return this.#below("/", 1);
      // Show the `etcd:` root only if there are keys without a leading slash, which most stores do not have.
      return root === wholeStore && !this.#hasPathless
        ? []
        : this.#line({ path: root, isDirectory: true }, 1);
    });
    return this.#rows;
  }

  isOpen(path: string): boolean {
    return this.#open.has(path);
  }

  async open(path: string): Promise<void> {
    if (!this.#open.has(path)) await this.#load(path, "", []);
  }

  /** Expands the ancestors of a key, and loads in each the page that contains the next path segment. */
  async reveal(path: string): Promise<void> {
    const root = this.roots.find((each) => isInside(path, each));
    if (root === undefined || path === root) return;
    await this.open(root);
    for (
      let at = path.indexOf("/", root === "/" ? 1 : root.length + 1);
      at > 0;
      at = path.indexOf("/", at + 1)
    ) {
      await this.#moveTo(path.slice(0, at));
      await this.open(path.slice(0, at));
    }
    await this.#moveTo(path);
  }

  /** Loads the siblings around a path if it sorts after the loaded children. */
  async #moveTo(path: string): Promise<void> {
    const parent = this.#parentOf(path);
    const directory = this.#open.get(parent);
    if (directory === undefined || (directory.after === "" && !directory.more)) return;
    if (directory.children.some((node) => node.path === path)) return;
    // A listing starts after the given path.
    const name = nameBefore(nameOf(path));
    await this.#load(parent, name === "" ? "" : `${parent === "/" ? "" : parent}/${name}`, []);
  }

  close(path: string): void {
    for (const each of [...this.#open.keys()]) {
      if (isInside(each, path)) this.#open.delete(each);
    }
    this.#show();
  }

  /**
   * Loads the next page of a directory's children. Resolves to the first path of that page, or undefined if
   * it is empty.
   */
  async more(path: string): Promise<string | undefined> {
    const directory = this.#open.get(path);
    if (directory?.more !== true) return undefined;
    const { children } = directory;
    const last = children.at(-1)?.path ?? "";
    if (children.length < KEPT_NODES_MAX) return await this.#load(path, last, children, directory.after);
    // Keep the children that are currently visible.
    return await this.#load(path, last, children.slice(-PAGE_NODES), children.at(-PAGE_NODES - 1)?.path);
  }

  /** Returns to the first page of a directory's children. Resolves to the first path of that page. */
  async fromStart(path: string): Promise<string | undefined> {
    return await this.#load(path, "", []);
  }

  /** Reloads the listings that these rows belong to. */
  async refresh(shown: readonly Row[]): Promise<void> {
    const seen = new Map<string, { first: string; count: number }>();
    for (const row of shown) {
      if (row.kind !== "node" || row.node.path === wholeStore) continue;
      const parent = this.#parentOf(row.node.path);
      const part = seen.get(parent);
      if (part === undefined) seen.set(parent, { first: row.node.path, count: 1 });
      else part.count += 1;
    }
    // Also reload expanded directories that are empty, since they have no child rows to trigger a reload.
    for (const row of shown) {
      if (row.kind === "node" && this.#open.get(row.node.path)?.children.length === 0) {
        seen.set(row.node.path, { first: "", count: 1 });
      }
    }
    // Also reload empty roots, which have no rows at all, as in a new store.
    for (const root of this.roots) {
      if (this.#open.get(root)?.children.length === 0) seen.set(root, { first: "", count: 1 });
    }
    await Promise.all([...seen].map(([path, { first, count }]) => this.#reload(path, first, count)));
  }

  async #reload(path: string, first: string, count: number): Promise<void> {
    const before = this.#open.get(path);
    if (before === undefined || this.#loading.has(path)) return;
    const from = Math.max(
      0,
      before.children.findIndex((node) => node.path === first),
    );
    const kept = before.children.slice(0, from);
    const after = kept.at(-1)?.path ?? before.after;
    const response = await this.#list(path, after, count + PAGE_NODES);
    // Discard the response if the directory was reloaded or closed in the meantime.
    if (response === undefined || this.#open.get(path) !== before) return;
    const { nodes, more } = response;
    const last = nodes.at(-1)?.path;
    const at = more ? before.children.findIndex((node) => node.path === last) : -1;
    const rest = at === -1 ? [] : before.children.slice(at + 1);
    this.#keep(path, {
      after: before.after,
      children: [...kept, ...nodes, ...rest],
      more: at === -1 ? more : before.more,
    });
  }

  /**
   * Resolves to the path of the first loaded child. Concurrent calls for a directory wait for the load in
   * progress.
   */
  #load(path: string, after: string, kept: readonly TreeNode[], begin = after): Promise<string | undefined> {
    const underway = this.#loading.get(path);
    if (underway !== undefined) return underway;
    const loading = this.#list(path, after, PAGE_NODES).then((response) => {
      this.#loading.delete(path);
      if (response === undefined) return undefined;
      const { nodes, more } = response;
      this.#keep(path, { after: begin, children: [...kept, ...nodes], more });
      return nodes[0]?.path;
    });
    this.#loading.set(path, loading);
    return loading;
  }

  #keep(path: string, directory: Directory): void {
    this.#open.set(path, directory);
    if (path === wholeStore) this.#hasPathless = directory.children.length > 0;
    this.#show();
  }

  #show(): void {
    this.#rows = undefined;
    this.#changed();
  }

  #parentOf(path: string): string {
    if (!path.startsWith("/") && !path.startsWith(`${wholeStore}/`)) return wholeStore;
    return directoryOf(path);
  }

  #line(node: TreeNode, level: number): Row[] {
    const isOpen = this.#open.has(node.path);
    return [{ kind: "node", node, level, isOpen }, ...(isOpen ? this.#below(node.path, level + 1) : [])];
  }

  #below(path: string, level: number): Row[] {
    const directory = this.#open.get(path);
    if (directory === undefined) return [];
    const { after, children, more } = directory;
    const rows: Row[] = after === "" ? [] : [{ kind: "before", directory: path, level }];
    for (const node of children) {
      // Most nodes are collapsed, so avoid allocating a list for each.
      if (this.#open.has(node.path)) for (const row of this.#line(node, level)) rows.push(row);
      else rows.push({ kind: "node", node, level, isOpen: false });
    }
    if (more) rows.push({ kind: "after", directory: path, level });
    return rows;
  }
}

/** A name that sorts just before this one, so that no name in practical use lies between them; "" for none. */
function nameBefore(name: string): string {
  const characters = Array.from(name);
  const last = characters.pop()?.codePointAt(0) ?? 0;
  if (last <= " ".charCodeAt(0)) return characters.join("");
  let lower = last - 1;
  while (/[/\p{Cc}\p{Cs}]/u.test(String.fromCodePoint(lower))) lower -= 1;
  return `${characters.join("")}${String.fromCodePoint(lower)}\u{10ffff}`;
}

/** The unique ID of a row. */
export function idOf(row: Row): string {
  return row.kind === "node" ? row.node.path : `${row.kind} ${row.directory}`;
}

/** The last segment of a path, or the whole name of a key that is not a path, such as "etcd:/app/". */
export function labelOf(path: string): string {
  if (!path.startsWith("/")) return path;
  return nameOf(path) || "/";
}
