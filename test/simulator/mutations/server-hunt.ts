import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TestProcess } from "../../test-process.ts";
import { bundleServer, root, withBundleFolder } from "../build/bundle.ts";
import type { Caught } from "./hunt.ts";
import type { Mutation, Patch, Promised } from "./mutation.ts";

/** The fields used from a run's results file. */
interface Results {
  readonly verdict: "ok" | "illegal" | "unknown";
  readonly reasons: readonly string[];
}

/**
 * The default faults, which leave the cluster available for long enough that clients observe their effects.
 */
const FAULTS = "kill,transfer,drop";

/** Overrides of the default faults, by invariant. The lists are short, so that each fault occurs often. */
const FAULTS_BY_INVARIANT: Partial<Record<Promised, string>> = {
  DUR: "power-loss,slow-disk",
  ES: "kill,partition-leader",
  LC: "pause,kill",
  LEASE: "clock,client-pause,kill",
  LIN: "partition-leader",
  LM: "partition-leader",
  MONO: "partition-leader",
  READ: "partition-leader",
  SMS: "partition-leader",
};

/** The workloads that best test each invariant. For other invariants, all workloads run. */
const WORKLOADS_BY_INVARIANT: Partial<Record<Promised, string>> = {
  DUR: "register,append",
  ES: "register,append",
  FENCE: "lock,election",
  HASH: "lease,register",
  LC: "register,append",
  LEASE: "lease",
  LIN: "register,set",
  MUTEX: "lock,election",
  READ: "register",
  SMS: "register,append",
  WATCH: "watch",
};

/** Whether the mutation affects servers. The suite's clients are never mutated. */
export function affectsServers({ edits }: Mutation): boolean {
  return edits.every(({ file }) => file.startsWith("server/"));
}

/**
 * Runs `quorate-jepsen` against real servers with the mutation for the given number of seconds. A cluster
 * that does not recover after the faults counts as caught; a crash alone does not. Returns undefined if
 * nothing is found.
 */
export async function huntOnServers(mutation: Mutation, seconds: number): Promise<Caught | undefined> {
  const { verdict, reasons } = await runOnServers(mutation, [
    // Few keys, to increase contention.
    ...["--workload", workloadsFor(mutation), "--nemesis", faultsFor(mutation), "--keys", "2"],
    ...["--api", mutation.api ?? "native"],
    ...(needsAuthentication(mutation) ? ["--secure"] : []),
    ...["--time-limit", String(seconds), "--seed", "1"],
  ]);
  const found =
    verdict === "illegal"
      ? reasons[0]
      : reasons.find((reason) => /cluster was not ready|final operations|ms waiting for/.test(reason));
  if (verdict === "unknown" && found === undefined) console.log(`${mutation.name}: ${reasons.join("; ")}`);
  return found === undefined ? undefined : { by: found.split("\n", 1)[0] ?? "", seeds: undefined };
}

/** Builds a patched server, and runs `quorate-jepsen` against it with these options. */
export async function runOnServers(patch: Patch, options: readonly string[]): Promise<Results> {
  const out = await mkdtemp(join(tmpdir(), "quorate-hunt-"));
  try {
    return await withBundleFolder(async (folder) =>
      judge(await bundleServer(folder, patch), [...options, "--out", out]),
    );
  } finally {
    await rm(out, { recursive: true, force: true });
  }
}

/** Whether the bug is visible only with authentication on. */
function needsAuthentication({ violates }: Mutation): boolean {
  return violates.includes("AUTH");
}

function workloadsFor(mutation: Mutation): string {
  if (needsAuthentication(mutation)) return "rights,guests";
  const telling = new Set(
    mutation.violates.flatMap((trip) => WORKLOADS_BY_INVARIANT[trip]?.split(",") ?? []),
  );
  return telling.size === 0 ? "all" : [...telling].join(",");
}

function faultsFor({ violates, nemesis }: Mutation): string {
  if (nemesis !== undefined) return nemesis;
  const [telling = FAULTS] = violates.flatMap((trip) => FAULTS_BY_INVARIANT[trip] ?? []);
  return telling;
}

/** Runs `quorate-jepsen` against the server program with these options. */
async function judge(program: string, options: readonly string[]): Promise<Results> {
  const command = join(root, "dist/checker/main.js");
  const args = [command, "run", "--server", program, "--output", "json", ...options];
  const { stdout: results, stderr: told } = await new TestProcess([process.execPath, ...args]).end();
  if (results !== "") return JSON.parse(results) as Results;
  // For example, the cluster never became ready.
  return { verdict: "unknown", reasons: [told.trim().split("\n").at(-1) ?? ""] };
}
