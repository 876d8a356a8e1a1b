import { sleep } from "../../eventually.ts";
import { type Latencies, latenciesOf } from "../statistics.ts";
import type { Figures } from "./figures.ts";
import { OBJECTS_END, OBJECTS_START, objectKey, SMALL_KEY } from "./objects.ts";
import { compiled, run } from "./programs.ts";
import { elapsedMs, StoreClient } from "./store-client.ts";
import type { StoreNode } from "./store-node.ts";

const GETS = 500;
const PAGE_KEYS = 500n;
const PAGES_MAX = 40;
const PROBE_PAUSE_MS = 2;
/** Maximum percentage of the file that may remain cached after eviction. On tmpfs, nothing can be evicted. */
const CACHED_PERCENT_MAX = 10;

/**
 * Evicts the node's database from the page cache, then measures gets, a list, and small requests made during
 * the list.
 */
export async function coldReads(node: StoreNode, database: string, objects: number): Promise<Figures> {
  const { client } = node;
  // Use a separate connection, so that small responses do not queue behind the list's pages.
  using other = new StoreClient(node.place.etcd);
  const lease = await other.grant();
  const get = (): Promise<unknown> => other.range(SMALL_KEY);
  const keepAlive = (): Promise<unknown> => other.keepAlive(lease);
  for (let i = 0; i < GETS; i++) await Promise.all([get(), keepAlive()]);

  await evict(node, database);
  const gets = await repeated(
    (i) => i < GETS,
    (i) => client.range(objectKey(Math.floor((i * objects) / GETS))),
  );

  await evict(node, database);
  let next = OBJECTS_START;
  let isListing = true;
  const page = async (i: number): Promise<void> => {
    const { kvs, more } = await client.range(next, { rangeEnd: OBJECTS_END, limit: PAGE_KEYS });
    next = `${Buffer.from(kvs.at(-1)?.key ?? [])}\0`;
    isListing = more && i + 1 < PAGES_MAX;
  };
  const [pages, small, keepAlives] = await Promise.all([
    repeated(() => isListing, page),
    repeated(() => isListing, get, PROBE_PAUSE_MS),
    repeated(() => isListing, keepAlive, PROBE_PAUSE_MS),
  ]);
  return {
    coldGetMs: gets.p50Ms,
    coldGetP99Ms: gets.p99Ms,
    coldPageMs: pages.p50Ms,
    besideGetMs: small.p50Ms,
    besideGetP99Ms: small.p99Ms,
    besideKeepAliveP99Ms: keepAlives.p99Ms,
  };
}

async function evict({ pid }: StoreNode, file: string): Promise<void> {
  const percent = Number(await run([await compiled("evict"), String(pid), file]));
  if (percent > CACHED_PERCENT_MAX)
    throw new Error(`${Math.round(percent)} % of the database stayed in the page cache`);
}

async function repeated(
  goesOn: (i: number) => boolean,
  call: (i: number) => Promise<unknown>,
  pauseMs = 0,
): Promise<Latencies> {
  const micros: number[] = [];
  for (let i = 0; goesOn(i); i++) {
    micros.push(1_000 * (await elapsedMs(() => call(i))));
    if (pauseMs > 0) await sleep(pauseMs);
  }
  return latenciesOf(micros);
}
