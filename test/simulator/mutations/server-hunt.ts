import { spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { bundleServer, root } from "../build/bundle.js";
import type { Caught } from "./hunt.js";
import type { Mutation, Promised } from "./mutation.js";
import { rightMutations } from "./rights.js";

/** What is read of a run's results. */
interface Results {
  readonly verdict: "ok" | "illegal" | "unknown";
  readonly reasons: readonly string[];
}

/** Faults that leave clients most of the time to see what comes of them. */
const FAULTS = "kill,transfer,drop";

/** Those that show best whether a promise is kept, where others do: few, so that each comes often. */
const TELLING_FAULTS: Partial<Record<Promised, string>> = {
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

/** What clients do that shows best whether a promise is kept; for any other, all of them do something. */
const TELLING: Partial<Record<Promised, string>> = {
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

/** Whether servers can have it: clients of the suite are the installed ones. */
export function isOfServers({ edits }: Mutation): boolean {
  return edits.every(({ file }) => file.startsWith("server/"));
}

/**
 * Has real servers with the mutation judged by `quorate-jepsen`, after so many seconds of load and faults.
 * A cluster that does not recover after the faults counts as caught; a crash alone does not. Returns
 * undefined if nothing is found.
 */
export async function huntOnServers(mutation: Mutation, seconds: number): Promise<Caught | undefined> {
  const folder = await mkdtemp(join(root, "test", "dist", "bundle-"));
  const out = await mkdtemp(join(tmpdir(), "quorate-hunt-"));
  try {
    const { verdict, reasons } = await judge(await bundleServer(folder, mutation), [
      // Few keys, so that clients are in each other's way.
      ...["--workload", workloadsFor(mutation), "--nemesis", faultsFor(mutation), "--keys", "2"],
      ...["--api", mutation.api ?? "native"],
      ...(isOfRights(mutation) ? ["--secure"] : []),
      ...["--time-limit", String(seconds), "--seed", "1", "--out", out],
    ]);
    const found =
      verdict === "illegal"
        ? reasons[0]
        : reasons.find((reason) => /cluster was not ready|final operations|ms waiting for/.test(reason));
    if (verdict === "unknown" && found === undefined) console.log(`${mutation.name}: ${reasons.join("; ")}`);
    return found === undefined ? undefined : { by: found.split("\n", 1)[0] ?? "", seeds: undefined };
  } finally {
    await Promise.all([folder, out].map((path) => rm(path, { recursive: true, force: true })));
  }
}

/** Whether it shows only where servers ask who calls. */
function isOfRights(mutation: Mutation): boolean {
  return mutation.trips.includes("AUTH") || rightMutations.includes(mutation);
}

function workloadsFor(mutation: Mutation): string {
  if (isOfRights(mutation)) return "rights,guests";
  const telling = new Set(mutation.trips.flatMap((trip) => TELLING[trip]?.split(",") ?? []));
  return telling.size === 0 ? "all" : [...telling].join(",");
}

function faultsFor({ trips, nemesis }: Mutation): string {
  if (nemesis !== undefined) return nemesis;
  const [telling = FAULTS] = trips.flatMap((trip) => TELLING_FAULTS[trip] ?? []);
  return telling;
}

/** Runs that server under load, with these options. */
async function judge(program: string, options: readonly string[]): Promise<Results> {
  const command = join(root, "jepsen-style", "dist", "main.js");
  const child = spawn(
    process.execPath,
    [command, "run", "--server", program, "--output", "json", ...options],
    {
      stdio: ["ignore", "pipe", "pipe"],
    },
  );
  const [results, told] = await Promise.all([text(child.stdout), text(child.stderr)]);
  if (results !== "") return JSON.parse(results) as Results;
  // As when the cluster never got ready.
  return { verdict: "unknown", reasons: [told.trim().split("\n").at(-1) ?? ""] };
}
