import type { Quorate } from "#sdk";
import { callsOf } from "./situation.ts";
import type { OpenAs, Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** The clients of workloads may do everything below this path, and nothing elsewhere. */
export const OWN_PATH = "/jepsen";

/** Existing keys that the clients of workloads must not access. */
export const FORBIDDEN = {
  /** A key outside the clients' path that shares its prefix. */
  strange: keyIn(`${OWN_PATH}-others`),
  /** A key whose value the clients may not read. */
  unreadable: keyIn(`${OWN_PATH}/unreadable`),
  /** A key whose existence the clients may not learn. */
  unlisted: keyIn(`${OWN_PATH}/unlisted`),
} as const;

/**
 * Creates a workload of requests that must all be denied. `letThrough` makes the requests, and returns the
 * names of those that were allowed. The history records that list as a read of an empty set, so any allowed
 * request makes it illegal.
 */
export function forbiddenWorkload<Attempt>(
  name: string,
  attempts: Readonly<Record<string, Attempt>>,
  letThrough: (attempt: Attempt, quorate: Quorate, timeoutMs: number, openAs: OpenAs) => Promise<string[]>,
): Workload {
  return {
    name,
    functions: ["read"],
    situations: () => [callsOf("read", "forbidden attempts", "all rejected")],
    secureOnly: true,
    client: clientOf(["read"], async (quorate, invoke, { timeoutMs, openAs }) => {
      const attempt = attempts[invoke.key ?? ""];
      if (invoke.f !== "read" || attempt === undefined) throw noSuchFunction(name, invoke);
      return { type: "ok", value: await letThrough(attempt, quorate, timeoutMs, openAs) };
    }),
    generator: (_worker, _keys, random) => ({
      next: () => ({ f: "read", key: random.pick(Object.keys(attempts)), value: null }),
      completed: () => undefined,
    }),
    finalGenerator: () => [],
    model: { name: "set" },
  };
}

function keyIn(directory: string): { readonly directory: string; readonly key: string } {
  return { directory, key: `${directory}/key` };
}
