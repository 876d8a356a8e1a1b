import { jobRecordPath } from "#common/recipes/job-record";
import type { Quorate } from "#sdk";
import { currentProcess } from "../world/world.ts";
import { type LastingSurroundings, untilOpen } from "./lasting-client.ts";
import type { Recorder } from "./recorder.ts";

/** Path of a job that every client schedules, but that only one client runs. */
export const jobPath = "/j/report";

/** The clients disagree about the schedule, as during a deployment. */
const patterns = ["* * * * * *", "* * * * * *", "*/2 * * * * *"];

/**
 * Maximum milliseconds between a job's steps, and maximum number of steps. Some runs overlap the next
 * scheduled time.
 */
const STEP_MAX_MS = 200;
const STEPS_MAX = 8;
/** Milliseconds between checks for the end of the run, and the chance of breaking the lock at each check. */
const POLL_INTERVAL_MS = 250;
const BREAKS_CHANCE = 0.1;

/** Schedules the shared job until the process ends. Only one client runs each occurrence. */
export async function runJobs(surroundings: LastingSurroundings): Promise<void> {
  const { recorder, ending } = surroundings;
  const { random } = currentProcess();
  const quorate = await untilOpen(surroundings);
  if (quorate === undefined) return;
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  // The job stays scheduled at the end of the run, for the final checks.
  quorate
    .everyCron(jobPath, random.pick(patterns), async (signal, { key: path, token, at }) => {
      recorder.tell({ kind: "jobBegun", atMs: at.getTime() });
      for (let steps = random.integer(0, STEPS_MAX); steps > 0 && !signal.aborted; steps -= 1) {
        recorder.tell({ kind: "stillOwned", path, token });
        await sleep(random.between(0, STEP_MAX_MS));
        // Yield once more: after a process pause, the timer that aborts the signal may fire after that of the
        // sleep above.
        await sleep(0);
      }
    })
    .catch((error: unknown) => recorder.failed("everyCron", error));
  while (!ending()) {
    await sleep(POLL_INTERVAL_MS);
    if (random.chance(BREAKS_CHANCE)) await breakLock(quorate, recorder);
  }
}

/** Deletes the lock holder's key, as an operator would for a hung job. */
async function breakLock(quorate: Quorate, recorder: Recorder): Promise<void> {
  try {
    const { nodes } = await quorate.list(jobPath, { limit: 1 });
    for (const { path } of nodes) if (path !== jobRecordPath(jobPath)) await quorate.delete(path);
  } catch (error) {
    recorder.failed("breakLock", error);
  }
}
