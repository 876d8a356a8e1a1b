import { runOnServers } from "../../simulator/mutations/server-hunt.ts";
import type { PlantedBug } from "./bugs.ts";

/** The time limits of successive runs, in seconds. The first is the shortest that a run can have. */
const TIME_LIMITS_S = [5, 15, 60, 240];

/** The result of a search for a bug. */
export interface Detection {
  readonly isCaught: boolean;
  /** The reason that shows the bug, or else the verdict of the run. */
  readonly reason: string;
}

/** Makes one run with the bug. Only a workload's finding counts: a crash or diverged states do not. */
export async function detectInRun(bug: PlantedBug, options: readonly string[]): Promise<Detection> {
  const { verdict, reasons } = await runOnServers(bug, options);
  const found = reasons.find((reason) => /^[\w-]+: illegal/.test(reason) || bug.doubt?.test(reason));
  const [reason = ""] = (found ?? [verdict, ...reasons].join("; ")).split("\n");
  return { isCaught: found !== undefined, reason };
}

/** Runs one workload for longer and longer. `seconds` is the sum of the time limits. */
export async function detect(bug: PlantedBug, workload: string): Promise<Detection & { seconds: number }> {
  const options = [
    "--workload",
    workload,
    "--nemesis",
    bug.nemesis ?? "none",
    "--keys",
    "2",
    ...(bug.options ?? []),
  ];
  let last = { isCaught: false, reason: "", seconds: 0 };
  for (const limit of TIME_LIMITS_S) {
    const detection = await detectInRun(bug, [...options, "--time-limit", String(limit)]);
    last = { ...detection, seconds: last.seconds + limit };
    if (last.isCaught) break;
  }
  return last;
}
