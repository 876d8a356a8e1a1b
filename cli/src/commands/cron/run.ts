import { formatClient } from "#common/client-info";
import { span } from "#common/format";
import { durationMsOf, failureText, readJob } from "#common/health/jobs";
import {
  type JobRun,
  jobRecordPath,
  jobRequestPath,
  parseJobRecord,
  unfinished,
} from "#common/recipes/job-record";
import { parseSequentialPath } from "#common/recipes/lock-queues";
import type { Quorate, Watch } from "#sdk";
import { parseDurationMs } from "../../arguments/duration.ts";
import { withClient } from "../../client/client.ts";
import { storeReader } from "../../client/store-reader.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { interruptedBefore, untilInterrupted } from "../../signals/interruption.ts";
import type { Terminal } from "../../terminal.ts";

/** `quorate cron run KEY`: has the holder of a job's lock run it now. */
export const cronRun = defineCommand({
  name: "cron run",
  summary: "Run a scheduled job now, and wait for its outcome; exits 1 unless it succeeds",
  details:
    "The process that holds the job's lock makes the run, after any run that is in progress, so two runs never overlap. The schedule does not change. Ctrl-C withdraws the request, but does not stop a run that has started.",
  positionals: {
    key: { describe: "The job, an absolute path", required: true, completes: "key", directory: true },
  },
  options: {
    wait: {
      type: "string",
      value: "TIME",
      default: "1m",
      describe: "Withdraw the request if the run has not started within this time",
    },
  },
  examples: [["quorate cron run /jobs/report", "Repeat last night's report after fixing its cause"]],
  async run({ key, wait }, context) {
    const { terminal, output } = context;
    const waitMs = parseDurationMs("wait", wait);
    const interruptedBy = await untilInterrupted(terminal, (signal) =>
      withClient(context, { session: "lasting", signal }, async (client) => {
        const run = await runNow(client, key, { waitMs, signal, terminal });
        const hasSucceeded = run.outcome === "succeeded";
        const text = (): string =>
          hasSucceeded ? `${key} succeeded in ${span(durationMsOf(run) ?? 0)}\n` : "";
        output.document({ key, ...run }, text);
        if (!hasSucceeded) throw new CommandFailure(exitCode.failed, `${key} ${failureText(run)}`);
      }),
    );
    if (interruptedBy !== undefined) throw interruptedBefore("the run ended", interruptedBy);
  },
});

interface Waiting {
  readonly waitMs: number;
  readonly signal: AbortSignal;
  readonly terminal: Terminal;
}

/** Requests a run, and resolves with it once it has ended. */
async function runNow(client: Quorate, key: string, { waitMs, signal, terminal }: Waiting): Promise<JobRun> {
  const job = await readJob(storeReader(client), key);
  if (job === undefined) throw failure(key, "there is no such job; `quorate cron ls` lists the jobs");
  if (job.processes === 0) throw failure(key, "no process is there to run the job; start its application");
  const request = jobRequestPath(key);
  // On the session, so that a request cannot outlive this command and cause a run much later.
  const { revision } = await client
    .put(request, "", { lease: "session", ifModRevision: 0 })
    .catch((error) => {
      throw hasCode(error, "COMPARE_FAILED") ? failure(key, "another request for a run is waiting") : error;
    });
  if (job.lastRun?.outcome === "running") terminal.error("quorate: waiting for the current run to end");
  await using changes = client.watch(key, { recursive: true, fromRevision: revision + 1, signal });
  let isLate = false;
  const withdraw = setTimeout(() => {
    isLate = true;
    // If this delete fails, so does the watch.
    client.delete(request, { ifModRevision: revision }).catch(() => undefined);
  }, waitMs);
  const run = await startedRun(changes, key).finally(() => clearTimeout(withdraw));
  if (run === undefined && !isLate) {
    throw failure(
      key,
      "the request was deleted without a run. The holder does that if a quota has no room for the job's record: see `quorate quota ls`",
    );
  }
  if (run === undefined) {
    throw failure(
      key,
      `the run did not start within --wait, and the request is withdrawn. The holder of the lock (\`quorate who ${key}\`) is busy with another run, does not respond, or has an SDK older than 0.8.0`,
    );
  }
  terminal.error(`quorate: ${formatClient(run.client) || "the holder of the lock"} has started the run`);
  return await endedRun(changes, key, run);
}

/**
 * Waits until the request is deleted. Returns the run if the holder deleted it, which writes the record first
 * at the same revision.
 */
async function startedRun(changes: Watch, key: string): Promise<JobRun | undefined> {
  let written: { readonly revision: number; readonly text: string } | undefined;
  // Leaving a `for await` loop would end the watch.
  for (let next = await changes.next(); !next.done; next = await changes.next()) {
    const { path, entry, revision } = next.value;
    if (path === jobRecordPath(key)) written = { revision, text: entry?.text() ?? "" };
    if (path !== jobRequestPath(key) || entry !== undefined) continue;
    return written?.revision === revision ? parseJobRecord(written.text)?.lastRun : undefined;
  }
  return undefined;
}

/** Waits until the record has the end of the run, or its lock is gone. */
async function endedRun(changes: Watch, key: string, run: JobRun): Promise<JobRun> {
  for await (const { path, entry } of changes) {
    if (entry === undefined && parseSequentialPath(path)?.revision === run.token) break;
    if (path !== jobRecordPath(key)) continue;
    const last = parseJobRecord(entry?.text() ?? "")?.lastRun;
    if (last?.startedAt !== run.startedAt) throw failure(key, "the job's record was replaced during the run");
    if (last.outcome !== "running") return last;
  }
  return unfinished(run);
}

function failure(key: string, message: string): CommandFailure {
  return new CommandFailure(exitCode.failed, `${key}: ${message}`);
}
