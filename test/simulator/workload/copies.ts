import type { Config, Quorate } from "#sdk";
import type { ClientContext } from "./client.ts";

/** The cached subtree, which other workloads write to constantly. */
const copiedPath = "/r";
/** A configuration of two documents, which clients publish together. */
export const configPath = "/c";

type Schema = Parameters<Quorate["config"]>[1][string];

/** Mean delay between reading a configuration and publishing its replacement. */
const THOUGHT_MS = 100;
/**
 * Chance that a client waits for its cache to reach the newest revision it has seen, and the timeout in
 * milliseconds.
 */
const REACHES_CHANCE = 0.3;
const REACH_MS = 8_000;

/** Accepts only numbers, with 0 for a missing document. */
const number: Schema = {
  "~standard": {
    version: 1,
    vendor: "simulator",
    validate: (value = 0) => (typeof value === "number" ? { value } : { issues: [{ message: "no number" }] }),
  },
};
const schemas = { left: number, right: number };

/** Chance of writing an invalid document directly, bypassing validation. */
const INVALID_CHANCE = 0.1;
/** Probability of rolling back to an earlier configuration. */
const ROLLBACK_CHANCE = 0.15;

/** Concurrently exercises a cache and a configuration, reopening each every few seconds. */
export async function runCopies(context: ClientContext): Promise<void> {
  await Promise.all([repeated(context, keepCache), repeated(context, keepConfig)]);
}

async function repeated(
  context: ClientContext,
  keep: (context: ClientContext, untilMs: number) => Promise<void>,
): Promise<void> {
  const { recorder, random, stopping, sleep } = context;
  while (!stopping()) {
    try {
      await keep(context, performance.now() + random.exponential(5_000));
    } catch (error) {
      recorder.failed("copy", error);
    }
    await sleep(random.exponential(500));
  }
}

async function keepCache(context: ClientContext, untilMs: number): Promise<void> {
  const { quorate, recorder, random, stopping, ending, sleep } = context;
  const copy = recorder.nextWatch();
  const cache = await quorate.cache(copiedPath, { unservedTimeoutMs: 4_000 });
  const seen = { kind: "cacheSeen", copy, path: copiedPath } as const;
  const tell = (reached: number): void => {
    recorder.tell({ ...seen, revision: cache.revision, entries: cache.entries(), reached });
  };
  tell(0);
  // Applying the listener's events to the previous state must produce the next state.
  const told = new Map(cache.entries().map((entry) => [entry.path, entry]));
  cache.onChange(({ changes, revision }) => {
    for (const { path, entry } of changes) {
      if (entry === undefined) told.delete(path);
      else told.set(path, entry);
    }
    recorder.tell({ ...seen, revision, entries: [...told.values()], reached: 0 });
  });
  while (!stopping() && performance.now() < untilMs) {
    await sleep(random.exponential(500));
    const revision = random.chance(REACHES_CHANCE) ? recorder.revisionSeen : 0;
    await cache.reach(revision, { timeoutMs: REACH_MS }).then(
      () => tell(revision),
      // Only record the error: a cache that fails to reach the revision keeps running, and must still be
      // closed.
      (error: unknown) => recorder.failed("reach", error),
    );
  }
  // At the end of a run the cache stays open, and must have received every change.
  if (ending()) return;
  await cache.close();
  recorder.tell({ kind: "copyEnded", copy });
}

async function keepConfig(context: ClientContext, untilMs: number): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  const copy = recorder.nextWatch();
  const config = await quorate.config(configPath, schemas, { unservedTimeoutMs: 4_000 });
  const tell = (): void => {
    const { revision, documents } = config;
    recorder.tell({ kind: "configSeen", copy, revision, documents });
  };
  tell();
  config.onChange(tell);
  while (!stopping() && performance.now() < untilMs) {
    await sleep(random.exponential(thinkMs * 3));
    if (stopping()) break;
    await publish(context, copy, config).catch((error: unknown) => recorder.failed("publish", error));
    tell();
  }
  await config.close();
  recorder.tell({ kind: "copyEnded", copy });
}

/** Publishes a new configuration, rolls back to an earlier one, or writes an invalid document directly. */
async function publish(
  { quorate, random, recorder, sleep }: ClientContext,
  copy: number,
  config: Config<typeof schemas>,
): Promise<void> {
  const drawn = random.next();
  const versions = config.versions();
  const { problem } = config;
  const ifRevision = problem?.revision ?? config.revision;
  const published = (documents: Readonly<Record<string, unknown>>, revision: number): void =>
    recorder.tell({ kind: "configPublished", copy, ifRevision, revision, documents });
  const next = random.integer(1, 1_000_000);
  if (drawn < INVALID_CHANCE) await quorate.put(`${configPath}/left`, "by hand");
  else if (drawn < INVALID_CHANCE + ROLLBACK_CHANCE && versions.length > 1) {
    const { revision: earlier, documents } = random.pick(versions);
    const { revision } = await config.rollback(earlier);
    published(documents, revision);
  } else {
    // Without `ifRevision`, a publish is conditional on the version that this client currently sees.
    const options = problem === undefined && random.chance(0.5) ? {} : { ifRevision };
    const documents = { left: next, right: next };
    if ("ifRevision" in options) await sleep(random.exponential(THOUGHT_MS));
    const { revision } = await config.publish(documents, options);
    published(documents, revision);
  }
}
