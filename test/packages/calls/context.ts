import type * as Sdk from "#sdk";

/** What each part of the program works with. */
export interface Context {
  /** Loads an entry point of the installed package, or another package of the project. */
  readonly load: <Exports>(name: string) => Promise<Exports>;
  readonly sdk: typeof Sdk;
  readonly endpoint: string;
  /** A client of a new cluster of one node. */
  readonly quorate: Sdk.Quorate;
}

/** A TTL or timeout that a busy machine does not reach, in milliseconds. */
export const LONG_MS = 600_000;

export const patient = { connectTimeoutMs: LONG_MS, requestTimeoutMs: LONG_MS, sessionTtlMs: LONG_MS };

export async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}
