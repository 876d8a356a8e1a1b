import { CompareFailed, type Config, type Quorate, type Schemas } from "#sdk";
import { situation } from "./situation.ts";
import type { Completion, Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/config/";

/** The fraction of operations that are reads. */
const READ_SHARE = 0.6;

/** The schema of a document that is either a string or missing. */
const text = {
  "~standard": {
    version: 1,
    vendor: "quorate-jepsen",
    validate: (value: unknown) =>
      typeof value === "string" || value === undefined
        ? { value: value ?? null }
        : { issues: [{ message: "expected a string" }] },
  },
} as const;

/** Two documents that are always published together, with the same text. */
const schemas = { left: text, right: text } satisfies Schemas;

/**
 * The configurations that each client has open, by key. A client publishes on top of the version that it has
 * seen.
 */
const followed = new WeakMap<Quorate, Map<string, Config<typeof schemas>>>();

async function follow(quorate: Quorate, key: string): Promise<Config<typeof schemas>> {
  const mine = followed.getOrInsertComputed(quorate, () => new Map<string, Config<typeof schemas>>());
  const present = mine.get(key);
  if (present?.signal.aborted === false) return present;
  const opened = await quorate.config(PREFIX + key, schemas);
  mine.set(key, opened);
  return opened;
}

async function publish(quorate: Quorate, key: string, value: string, timeoutMs: number): Promise<Completion> {
  const config = await follow(quorate, key);
  try {
    await config.publish({ left: value, right: value }, { timeoutMs });
    return { type: "ok", value };
  } catch (error) {
    if (!(error instanceof CompareFailed)) throw error;
    return { type: "fail", error: "another client published first", expected: true };
  }
}

/**
 * Reads the configuration as a new client would. If its two documents differ, returns a value that was never
 * written, which makes the history illegal.
 */
async function read(quorate: Quorate, key: string, timeoutMs: number): Promise<Completion> {
  const config = await quorate.config(PREFIX + key, schemas, { signal: AbortSignal.timeout(timeoutMs) });
  const { left, right } = config.documents;
  await config.close();
  return { type: "ok", value: left === right ? left : `${left} and ${right}` };
}

/** Tests that the two documents of each configuration under `/jepsen/config` change atomically. */
export const configWorkload: Workload = {
  name: "config",
  functions: ["write", "read"],
  situations: () => [
    situation(
      "reads of a published version",
      "all whole",
      ({ f }, { value }) => f === "read" && value !== null,
    ),
  ],
  client: clientOf(["read"], (quorate, invoke, { timeoutMs }) => {
    const { f, key = "", value } = invoke;
    switch (f) {
      case "write":
        return publish(quorate, key, String(value), timeoutMs);
      case "read":
        return read(quorate, key, timeoutMs);
      default:
        throw noSuchFunction("config", invoke);
    }
  }),
  generator: (worker, keys, random) => {
    let written = 0;
    return {
      next: () => {
        const key = random.pick(keys);
        return random.chance(READ_SHARE)
          ? { f: "read", key, value: null }
          : { f: "write", key, value: `${worker}.${++written}` };
      },
      completed: () => undefined,
    };
  },
  finalGenerator: (keys) => keys.map((key) => ({ f: "read", key, value: null })),
  model: { name: "register" },
};
