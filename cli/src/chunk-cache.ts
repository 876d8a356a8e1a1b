import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import module from "node:module";
import { basename, dirname, join } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

/** Minimum size of a cached chunk. Compiling a smaller chunk is faster than reading its cache file. */
const CHUNK_BYTES_MIN = 8_192;
const CHECKSUM_BYTES = 4;

/** Caches the compiled code of the bundle's chunks in `folder`, since Node.js 20 has no compile cache. */
export function cacheChunks(folder: string): void {
  const { extensions } = module.createRequire(import.meta.filename);
  const load = extensions[".js"];
  const saves: (() => void)[] = [];
  extensions[".js"] = (loaded, filename) => {
    const source = dirname(filename) === import.meta.dirname ? readFileSync(filename) : undefined;
    // A Script cannot use import() without an experimental option.
    if (source === undefined || source.length < CHUNK_BYTES_MIN || source.includes("import("))
      return load(loaded, filename);
    const { script, save } = compileCached(
      source,
      filename,
      join(folder, `${basename(filename)}.${process.arch}.code`),
    );
    if (save !== undefined) saves.push(save);
    const run = script.runInThisContext();
    return run.call(
      loaded.exports,
      loaded.exports,
      module.createRequire(filename),
      loaded,
      filename,
      dirname(filename),
    );
  };
  // Save the cache at exit, so that it includes lazily compiled functions.
  process.once("exit", () => {
    for (const save of saves) save();
  });
}

/**
 * Compiles a CommonJS module. The returned `save` writes the cache file, and is undefined if the file is
 * already up to date.
 */
export function compileCached(
  source: Buffer,
  filename: string,
  cacheFile: string,
): { readonly script: Script; readonly save: (() => void) | undefined } {
  // A checksum is needed because V8 validates only the source's length, and crashes on corrupt cached code.
  const checksumOf = (code: Buffer): Buffer => Buffer.from(Uint32Array.of(crc32(code, crc32(source))).buffer);
  const stored = attempt(() => readFileSync(cacheFile)) ?? Buffer.alloc(0);
  const cachedData = stored.subarray(CHECKSUM_BYTES);
  const isIntact = checksumOf(cachedData).equals(stored.subarray(0, CHECKSUM_BYTES));
  const script = new Script(module.wrap(source.toString()), { filename, ...(isIntact && { cachedData }) });
  const save = (): void => {
    const temporary = `${cacheFile}.${process.pid}`;
    attempt(() => {
      const code = script.createCachedData();
      writeFileSync(temporary, Buffer.concat([checksumOf(code), code]));
      renameSync(temporary, cacheFile);
    });
    attempt(() => rmSync(temporary, { force: true }));
  };
  return { script, save: script.cachedDataRejected === false ? undefined : save };
}

/** Commands work without the cache, so its errors are ignored. */
function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
