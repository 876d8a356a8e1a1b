export { CorruptData } from "../codec/corrupt-data.js";

/** The data directory cannot be used by this node: it is another's, of another version, or in use. */
export class UnusableDataDirectory extends Error {
  override readonly name = "UnusableDataDirectory";
}

/** The compiled part of better-sqlite3 cannot be loaded. No data were read, and none are damaged. */
export class SqliteMissing extends Error {
  override readonly name = "SqliteMissing";
}

/** Optional work, such as a copy of the state, would leave too little disk space. The node keeps running. */
export class NotEnoughSpace extends Error {
  override readonly name = "NotEnoughSpace";
}
