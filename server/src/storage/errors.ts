export { CorruptData } from "../codec/corrupt-data.ts";

/** The data directory belongs to another node, has an incompatible version, or is in use. */
export class UnusableDataDirectory extends Error {
  override readonly name = "UnusableDataDirectory";
}

/** The native module of better-sqlite3 cannot be loaded. No data has been read or damaged. */
export class SqliteMissing extends Error {
  override readonly name = "SqliteMissing";
}

/** This operating system cannot store data durably. No file has been written. */
export class UnsupportedPlatform extends Error {
  override readonly name = "UnsupportedPlatform";
}

/** Optional work, such as a copy of the state, would leave too little disk space. The node keeps running. */
export class NotEnoughSpace extends Error {
  override readonly name = "NotEnoughSpace";
}

/** The state cannot be copied now, for a reason that the message gives. Its data is intact. */
export class CopyUnavailable extends Error {
  override readonly name = "CopyUnavailable";
}
