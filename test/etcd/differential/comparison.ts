import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import type { EtcdClient } from "../etcd-client.ts";
import { Authenticating } from "./auth-run.ts";
import { authSteps } from "./auth-steps.ts";
import { type Transcript, transcriptOf } from "./run.ts";
import { steps } from "./steps.ts";

/** Errors of a put or range that depend on the store's state. */
const faults = [
  "etcdserver: key not found",
  "etcdserver: requested lease not found",
  "etcdserver: mvcc: required revision has been compacted",
  "etcdserver: mvcc: required revision is a future revision",
];

/** The differences in responses that server/src/api/etcd/README.md documents. Any other difference is a bug. */
const allowed: readonly ((ours: unknown, etcds: unknown, step: unknown) => boolean)[] = [
  // A transaction that may write a key twice, which etcd detects only in some cases.
  (ours) => isError(ours, "etcdserver: duplicate key given in txn request"),
  // During an alarm, etcd fails to reject puts in nested transactions.
  (ours, _, step) =>
    isError(ours, "etcdserver: mvcc: database space exceeded") &&
    /"requestTxn".*"requestPut"/.test(textOf(step)),
  // A request with two errors: each server reports the one that it finds first.
  (ours, etcds) => faults.some((text) => isError(ours, text)) && faults.some((text) => isError(etcds, text)),
];

function isRefusal(answer: unknown): boolean {
  return typeof answer === "object" && answer !== null && "details" in answer;
}

function isError(answer: unknown, details: string): boolean {
  return typeof answer === "object" && answer !== null && "details" in answer && answer.details === details;
}

/** The result of comparing two transcripts. */
export interface Compared {
  /** Number of steps whose responses matched, or differed only as {@link allowed}. */
  readonly steps: number;
  /** The first difference in a response or in watch events; undefined if there is none. */
  readonly difference?: string;
}

export function compared(given: readonly unknown[], ours: Transcript, etcds: Transcript): Compared {
  for (const [at, answer] of ours.answers.entries()) {
    const other = etcds.answers[at];
    if (isDeepStrictEqual(answer, other)) continue;
    if (!allowed.some((isAllowed) => isAllowed(answer, other, given[at]))) {
      const difference = `step ${at + 1}, ${textOf(given[at])}\n  Quorate: ${textOf(answer)}\n  etcd:    ${textOf(other)}`;
      return { steps: at, difference };
    }
    // If only one server rejects the request, the stores diverge from here on.
    if (!isRefusal(other)) return { steps: at + 1 };
  }
  for (const [at, watch] of ours.watches.entries()) {
    if (isDeepStrictEqual(watch, etcds.watches[at])) continue;
    const difference = `what a watch was told\n  Quorate: ${textOf(watch)}\n  etcd:    ${textOf(etcds.watches[at])}`;
    return { steps: given.length, difference };
  }
  return { steps: given.length };
}

/** Formats steps or responses for display. */
export function textOf(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) => {
    if (typeof each === "bigint") return Number(each);
    const isBytes = typeof each === "object" && each !== null && "type" in each && each.type === "Buffer";
    return isBytes ? Buffer.from((each as unknown as { data: number[] }).data).toString("latin1") : each;
  });
}

/** Parameters of a comparison run. */
export interface Comparison {
  readonly seed: number;
  /** Number of generated request sequences for keys, leases and watches. */
  readonly runs: number;
  /** Number of generated request sequences for users, roles and permissions. */
  readonly authRuns: number;
  /** Receives the number of operations whose responses matched. */
  readonly told?: (operations: number) => void;
}

type Ask<Step> = (given: readonly Step[]) => Promise<Transcript>;

/**
 * Sends the same requests to both servers. Returns the shortest sequence found with different responses, and
 * the difference; undefined if there is none.
 */
export async function compare(
  quorate: EtcdClient,
  etcd: EtcdClient,
  comparison: Comparison,
): Promise<string | undefined> {
  const found = await search(steps, comparison, {
    Quorate: (given) => transcriptOf(quorate, given),
    etcd: (given) => transcriptOf(etcd, given),
  });
  if (found !== undefined || comparison.authRuns === 0) return found;
  await using ours = await Authenticating.begin(quorate);
  await using etcds = await Authenticating.begin(etcd);
  return await search(
    authSteps,
    { ...comparison, runs: comparison.authRuns },
    { Quorate: (given) => ours.transcriptOf(given), etcd: (given) => etcds.transcriptOf(given) },
  );
}

async function search<Step>(
  arbitrary: fc.Arbitrary<readonly Step[]>,
  { seed, runs, told }: Comparison,
  servers: Readonly<Record<"Quorate" | "etcd", Ask<Step>>>,
): Promise<string | undefined> {
  const property = fc.property(arbitrary, async (given) => {
    const ask = (name: keyof typeof servers): Promise<Transcript> =>
      servers[name](given).catch((cause: unknown) => {
        throw new Error(`${name} did not answer: ${String(cause)}`, { cause });
      });
    const [ours, etcds] = await Promise.all([ask("Quorate"), ask("etcd")]);
    const first = compared(given, ours, etcds);
    // Retry on etcd only: version 3.5.30 occasionally denies a role change by root.
    const { steps: count, difference } =
      first.difference === undefined ? first : compared(given, ours, await ask("etcd"));
    if (difference !== undefined) throw new Error(difference);
    if (first.difference !== undefined)
      console.log(`seed ${seed}: etcd agreed only when it was asked again: ${first.difference}`);
    told?.(count);
  });
  const details = Promise.withResolvers<fc.RunDetails<[readonly Step[]]>>();
  // Without its default reporter, `assert` does not throw.
  const plugins = [() => ({ onAllRunsComplete: details.resolve })];
  await fc.assert(property, { seed, numRuns: runs, noDefaultPlugins: true, plugins });
  const { failed, counterexample, errorInstance } = await details.promise;
  if (!failed) return undefined;
  const text = errorInstance instanceof Error ? errorInstance.message : String(errorInstance);
  return `seed ${seed}: ${text}\nafter\n${(counterexample?.[0] ?? []).map((step) => `  ${textOf(step)}`).join("\n")}`;
}
