import { PARTITIONS, PROGRAMS, type Recipe } from "./recipe-context.ts";
import { barrier } from "./recipes/barrier.ts";
import { cache } from "./recipes/cache.ts";
import { configuration, publish } from "./recipes/configuration.ts";
import { counter } from "./recipes/counter.ts";
import { cron } from "./recipes/cron.ts";
import { discovery } from "./recipes/discovery.ts";
import { election } from "./recipes/election.ts";
import { flags, toggleFlag } from "./recipes/flags.ts";
import { ids } from "./recipes/ids.ts";
import { keys } from "./recipes/keys.ts";
import { lock } from "./recipes/lock.ts";
import { partitions } from "./recipes/partitions.ts";
import { consume, send } from "./recipes/queue.ts";
import { semaphore } from "./recipes/semaphore.ts";
import { watch } from "./recipes/watch.ts";

/** Recipes that run until the program exits, through every outage. */
export const services: Readonly<Record<string, Recipe>> = {
  watch,
  election,
  "cron job": cron,
  "queue, consume": consume,
};
/** Long-running recipes that need the cluster at startup, to read the initial state. */
export const followers: Readonly<Record<string, Recipe>> = {
  partitions,
  discovery,
  configuration,
  cache,
  flags,
};
/** Recipes that run once per application request, and may fail during an outage. */
export const requests: Readonly<Record<string, Recipe>> = {
  "put and get": keys,
  lock,
  semaphore,
  barrier,
  "queue, send": send,
  "configuration, publish": publish,
  "flags, publish": toggleFlag,
  ids,
  transaction: counter,
};

/** Names of the programs. */
export const programs: readonly string[] = Array.from({ length: PROGRAMS }, (_, i) => `worker-${i + 1}`);

/**
 * Recipes whose work is shared among the programs, each with the parts that must report success. "anybody"
 * means that one program suffices.
 */
const shared: Readonly<Record<string, readonly string[]>> = {
  election: ["anybody"],
  partitions: Array.from({ length: PARTITIONS }, (_, id) => `partition ${id}`),
  "cron job": ["anybody"],
  "queue, consume": ["anybody"],
};

/** The parts of each recipe that must succeed. Most recipes have one part per program. */
export const parts: ReadonlyMap<string, readonly string[]> = new Map(
  [services, followers, requests].flatMap(Object.keys).map((recipe) => [recipe, shared[recipe] ?? programs]),
);
