import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import module from "node:module";
import { basename, dirname, join } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

/** Minimum size of a cached chunk. Compiling a smaller chunk is faster than reading its cache file. */
const CHUNK_BYTES_MIN = 8_192;
const CHECKSUM_BYTES = 4;

/**
 * Caches the compiled code of the bundle's chunks in `folder`, since Node.js 20 has no compile cache. Returns
 * the function that writes the missing files.
 */
export function cacheChunks(folder: string): () => void {
  const { extensions } = module.createRequire(import.meta.filename);
  const load = extensions[".js"];
  const saves: (() => void)[] = [];
  extensions[".js"] = (loaded, filename) => {
    const source = dirname(filename) === import.meta.dirname ? readFileSync(filename) : undefined;
    if (source === undefined || !isCacheable(source, filename)) return load(loaded, filename);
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
  return () => {
    for (const save of saves.splice(0)) save();
  };
}

function isCacheable(source: Buffer, filename: string): boolean {
  // A Script cannot use import() without an experimental option. The server's chunks, which end in .cjs, are
  // built without it, but have methods of that name.
  return source.length >= CHUNK_BYTES_MIN && (filename.endsWith(".cjs") || !source.includes("import("));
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
  // It covers the path, which the code contains for stack traces, and the version of Node.js, whose releases
  // patch V8 without changing the version that V8 checks.
  const origin = crc32(source, crc32(`${process.version} ${filename}`));
  const checksumOf = (code: Buffer): Buffer => Buffer.from(Uint32Array.of(crc32(code, origin)).buffer);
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

/** Programs work without the cache, so its errors are ignored. */
function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
