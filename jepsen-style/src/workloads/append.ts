import { CompareFailed, type Quorate } from "#sdk";
import { callsOf } from "./situation.ts";
import type { Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/append/";

/** The fraction of operations that are reads. */
const READ_SHARE = 0.4;

/**
 * The number of separate strings per key. Workers move on to the next string after some operations, so that
 * strings stay short enough to be read often.
 */
const STRINGS_PER_KEY = 20;
const OPERATIONS_PER_STRING = 50;

/**
 * Appends by compare-and-swap: writes the present value plus `added`, and retries if it was changed in
 * between.
 */
async function append(quorate: Quorate, path: string, added: string, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const leftMs = Math.max(1, deadline - performance.now());
    const entry = await quorate.get(path, { timeoutMs: leftMs });
    try {
      const ifModRevision = entry?.modRevision ?? 0;
      await quorate.put(path, (entry?.text() ?? "") + added, { ifModRevision, timeoutMs: leftMs });
      return;
    } catch (error) {
      // Retry if another client modified the key first.
      if (!(error instanceof CompareFailed) || performance.now() > deadline) throw error;
    }
  }
}

/**
 * Tests append-only strings under `/jepsen/append`. A client reads a string and writes back an extended one
 * if the key's revision is unchanged.
 */
export const appendWorkload: Workload = {
  name: "append",
  functions: ["append", "get"],
  situations: () => [callsOf("append", "appends", "none lost")],
  client: clientOf(["get"], async (quorate, invoke, { timeoutMs }) => {
    const path = PREFIX + invoke.key;
    switch (invoke.f) {
      case "append":
        await append(quorate, path, String(invoke.value), timeoutMs);
        return { type: "ok", value: invoke.value };
      case "get": {
        const entry = await quorate.get(path, { timeoutMs });
        return { type: "ok", value: entry?.text() ?? "" };
      }
      default:
        throw noSuchFunction("append", invoke);
    }
  }),
  generator: (worker, keys, random) => {
    let operations = 0;
    return {
      next: () => {
        const number = operations++;
        const string = Math.floor(number / OPERATIONS_PER_STRING) % STRINGS_PER_KEY;
        const key = `${random.pick(keys)}-${string}`;
        return random.chance(READ_SHARE)
          ? { f: "get", key, value: null }
          : { f: "append", key, value: ` ${worker}.${number}` };
      },
      completed: () => undefined,
    };
  },
  finalGenerator: (keys) =>
    keys.flatMap((key) =>
      Array.from({ length: STRINGS_PER_KEY }, (_, string) => ({
        f: "get",
        key: `${key}-${string}`,
        value: null,
      })),
    ),
  model: { name: "append" },
};
