import { dirname } from "node:path";
import { DiskFailure, type Durability } from "./disk-faults.ts";
import { Inode, type InodeLoss } from "./inode.ts";

/** A change to a directory's entries. A rename is a single operation, since file systems make it atomic. */
interface NameOperation {
  readonly removed: string | undefined;
  readonly added: { readonly path: string; readonly inode: Inode } | undefined;
}

/** A directory. Tracks both the entries visible to processes and the entries that survive a power failure. */
class Directory {
  readonly names = new Map<string, Inode>();
  readonly #durable = new Map<string, Inode>();
  // Operations that are reflected in `names` but not yet durable.
  #unsynced: NameOperation[] = [];

  do(operation: NameOperation): void {
    enact(this.names, operation);
    this.#unsynced.push(operation);
  }

  /**
   * After a failed sync, directory changes stay pending for the next sync: real file systems journal them, or
   * stop altogether.
   */
  sync(durability: Durability): void {
    if (durability === "durable") this.#keep(this.#unsynced.length);
  }

  /**
   * Simulates a power failure, which keeps only a prefix of the unsynced operations. Returns the number lost.
   */
  losePower(survivors: (count: number) => number): number {
    const count = this.#unsynced.length;
    const kept = count === 0 ? 0 : survivors(count);
    this.#keep(kept);
    this.names.clear();
    for (const [path, inode] of this.#durable) this.names.set(path, inode);
    return count - kept;
  }

  #keep(count: number): void {
    for (const operation of this.#unsynced.slice(0, count)) enact(this.#durable, operation);
    this.#unsynced = [];
  }
}

function enact(names: Map<string, Inode>, { removed, added }: NameOperation): void {
  if (removed !== undefined) names.delete(removed);
  if (added !== undefined) names.set(added.path, added.inode);
}

/** What a disk lost in a power failure. */
export interface VolumeLoss {
  readonly inodes: readonly InodeLoss[];
  readonly nameOperations: number;
}

/**
 * Directories and their files, by absolute path. A directory is durable from the start: losing one would have
 * the same effect as a wiped disk.
 */
export class Volume {
  readonly #directories = new Map<string, Directory>();

  /** Creates a directory and its parents. Returns false if it already existed. */
  makeDirectory(path: string): boolean {
    if (this.#directories.has(path)) return false;
    const parent = dirname(path);
    if (parent !== path) this.makeDirectory(parent);
    this.#directories.set(path, new Directory());
    return true;
  }

  isDirectory(path: string): boolean {
    return this.#directories.has(path);
  }

  find(path: string): Inode | undefined {
    return this.#directories.get(dirname(path))?.names.get(path);
  }

  /** Lists the names of a directory's files and subdirectories. */
  list(path: string): string[] {
    const below = [...this.#directories.keys()].filter((each) => each !== path && dirname(each) === path);
    return [...this.#parent(`${path}/.`).names.keys(), ...below].sort();
  }

  /** Creates an empty file, replacing any existing file at `path`. */
  create(path: string): Inode {
    const inode = new Inode();
    this.#parent(path).do({ removed: undefined, added: { path, inode } });
    return inode;
  }

  /** Removes a file. Returns whether it existed. */
  remove(path: string): boolean {
    if (this.find(path) === undefined) return false;
    this.#parent(path).do({ removed: path, added: undefined });
    return true;
  }

  /** Removes a directory recursively. */
  removeDirectory(path: string): void {
    for (const each of [...this.#directories.keys()]) {
      if (each === path || each.startsWith(`${path}/`)) this.#directories.delete(each);
    }
  }

  /** Renames a file within its directory, replacing any existing file at `to`. */
  rename(from: string, to: string): void {
    const inode = this.find(from);
    if (inode === undefined) throw noSuch("rename", from);
    if (dirname(from) !== dirname(to))
      throw new DiskFailure("EXDEV", `rename '${from}' to another directory`);
    this.#parent(to).do({ removed: from, added: { path: to, inode } });
  }

  syncDirectory(path: string, durability: Durability): void {
    this.#parent(`${path}/.`).sync(durability);
  }

  /** Yields every linked file with its path. */
  *inodes(): Generator<readonly [path: string, inode: Inode]> {
    for (const directory of this.#directories.values()) yield* directory.names;
  }

  /** Replaces this volume's contents with a durable copy of another volume's visible contents. */
  copyOf(other: Volume): void {
    this.clear();
    for (const [path, directory] of other.#directories) {
      const copy = new Directory();
      for (const [name, inode] of directory.names) {
        copy.do({ removed: undefined, added: { path: name, inode: inode.copy() } });
      }
      copy.sync("durable");
      this.#directories.set(path, copy);
    }
  }

  losePower(survivors: (count: number) => number): VolumeLoss {
    let nameOperations = 0;
    for (const directory of this.#directories.values()) nameOperations += directory.losePower(survivors);
    const inodes = [...this.inodes()].map(([, inode]) => inode.losePower(survivors));
    return { inodes, nameOperations };
  }

  clear(): void {
    this.#directories.clear();
  }

  #parent(path: string): Directory {
    const directory = this.#directories.get(dirname(path));
    if (directory === undefined) throw noSuch("open", path);
    return directory;
  }
}

/** Creates an ENOENT error. */
export function noSuch(call: string, path: string): DiskFailure {
  return new DiskFailure("ENOENT", `ENOENT: no such file or directory, ${call} '${path}'`);
}
