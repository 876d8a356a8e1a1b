import { InvalidArgument, JobFailed, type Quorate } from "#sdk";
import type { ServerBundle } from "./server-bundle.ts";

/** How long a job that was just started may take to record its schedule, in milliseconds. */
const START_MS = 10_000;

/** Asks the holder of a job's lock for a run, as `quorate cron run` does, and waits for its outcome. */
export async function runJob(operator: Quorate, layout: ServerBundle, key: string): Promise<void> {
  const [record, request] = [layout.jobRecordPath(key), layout.jobRequestPath(key)];
  await operator
    .until(record, (entry) => entry !== undefined, { timeoutMs: START_MS })
    .catch((cause: unknown) => {
      throw new InvalidArgument(`cluster.runJob: ${key} is not a job; call everyCron first`, { cause });
    });
  const { revision } = await operator.put(request, "");
  let hasStarted = false;
  for await (const { path, entry } of operator.watch(key, { recursive: true, fromRevision: revision + 1 })) {
    // The holder deletes the request after it has recorded the run's start.
    hasStarted ||= path === request && entry === undefined;
    const run =
      hasStarted && path === record ? layout.parseJobRecord(entry?.text() ?? "")?.lastRun : undefined;
    if (run === undefined) continue;
    if (run.outcome === "succeeded") return;
    throw new JobFailed(`cluster.runJob: the run of ${key} did not succeed: ${run.reason ?? run.outcome}`);
  }
}
