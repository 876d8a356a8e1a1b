import { parseObject } from "#common/json";

/** What `ids` stores below its key, with each reservation. It also marks the key as a counter. */
export interface IdsRecord {
  /** The next free number. The key itself may be higher, because release 0.8.0 keeps no record. */
  readonly next: number;
  /** The largest block that has been reserved. */
  readonly block: number;
  /**
   * The history ID of the cluster in which the numbers were reserved; undefined if it had none yet. An
   * import that recreates the record replaces it.
   */
  readonly history: string | undefined;
  /** The Unix time of the reservation in milliseconds, by the client's clock. */
  readonly timeMs: number;
}

/** Parses a record; undefined for any other text. */
export function parseIdsRecord(text: string): IdsRecord | undefined {
  const { next, block, history, timeMs } = parseObject(text);
  if (typeof next !== "number" || typeof block !== "number" || typeof timeMs !== "number") return undefined;
  return { next, block, history: typeof history === "string" ? history : undefined, timeMs };
}
