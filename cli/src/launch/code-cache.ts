import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";
import { makeFolder } from "../files/folder.js";

/** The smallest script to cache, in bytes: smaller ones compile as fast as their code can be read. */
const SOURCE_BYTES_MIN = 16 * 1024;
/** Size of the checksum after the code in a file, in bytes. */
const CHECKSUM_BYTES = 4;

interface Source {
  /** The name to cache its code under. */
  readonly name: string;
  /** In ASCII. */
  readonly text: Buffer;
  /** Its path in stack traces. */
  readonly path: string;
}

interface Compiled extends Source {
  readonly script: Script;
}

/**
 * Compiles scripts, and caches their code in a folder for later processes. It never causes a failure: scripts
 * whose cached code is unreadable, damaged, or from another source or version of Node.js are compiled again.
 */
export class CodeCache {
  readonly #folder: string | undefined;
  readonly #runtime: string;
  readonly #compiled: Compiled[] = [];

  /**
   * With an undefined `folder` nothing is cached. `runtime` is what compiled code depends on besides its
   * source.
   */
  constructor(folder: string | undefined, runtime = `${process.version} ${process.arch}`) {
    this.#folder = folder;
    this.#runtime = runtime;
  }

  /** Returns the script, from the cache or compiled now. Throws V8's error if it does not compile. */
  compile(source: Source): Script {
    const { text, path } = source;
    const isKept = this.#folder !== undefined && text.length >= SOURCE_BYTES_MIN;
    const cachedData = isKept ? this.#read(source) : undefined;
    const script = new Script(text.toString("latin1"), {
      filename: path,
      ...(cachedData === undefined ? {} : { cachedData }),
    });
    // V8 rejects code that was compiled under other flags.
    if (isKept && script.cachedDataRejected !== false) this.#compiled.push({ ...source, script });
    return script;
  }

  /** Caches what had to be compiled. Call this last: only functions used by then are included. */
  keep(): void {
    for (const compiled of this.#compiled.splice(0)) {
      try {
        this.#write(compiled);
      } catch {
        // Then the next process compiles it again.
      }
    }
  }

  #read(source: Source): Buffer | undefined {
    try {
      const bytes = readFileSync(this.#fileOf(source));
      const code = bytes.subarray(0, -CHECKSUM_BYTES);
      return bytes.readUInt32LE(code.length) === this.#checksumOf(source, code) ? code : undefined;
    } catch {
      return undefined;
    }
  }

  #write(compiled: Compiled): void {
    const file = this.#fileOf(compiled);
    makeFolder(dirname(file), 0o700);
    // Other processes may be writing it, too. Empty at first, since it takes a while to gather the code.
    const draft = `${file}.${process.pid}.part`;
    writeFileSync(draft, "", { mode: 0o600 });
    try {
      const code = compiled.script.createCachedData();
      const checksum = Buffer.alloc(CHECKSUM_BYTES);
      checksum.writeUInt32LE(this.#checksumOf(compiled, code));
      writeFileSync(draft, Buffer.concat([code, checksum]));
      renameSync(draft, file);
    } catch (error) {
      rmSync(draft, { force: true });
      throw error;
    }
  }

  /**
   * One file for each major version of Node.js, so that two versions on a machine do not overwrite each
   * other's.
   */
  #fileOf({ name }: Source): string {
    return join(this.#folder ?? "", `${name}.${process.versions.modules}`);
  }

  /**
   * Covers source, path and code: V8 checks only the source's length, takes the path from the code, and
   * detects no damage.
   */
  #checksumOf({ text, path }: Source, code: Buffer): number {
    return crc32(code, crc32(text, crc32(`${this.#runtime} ${path}`)));
  }
}
