import { formatClient } from "#common/client-info";
import { span } from "#common/format";
import {
  durationMsOf,
  type Job,
  jobNotes,
  jobProblems,
  readJob,
  scheduleText,
  toSeconds,
} from "#common/health/jobs";
import { eachPermitted } from "#common/recipes/each-limited";
import { jobOfRecord } from "#common/recipes/job-record";
import { searchPaths } from "#common/recipes/path-search";
import { withoutSlash } from "../../arguments/option.ts";
import { withClient } from "../../client/client.ts";
import { storeReader } from "../../client/store-reader.ts";
import { defineCommand } from "../../command.ts";
import { escapeLine } from "../../output/control-characters.ts";
import { reportOmissions } from "../../output/omissions.ts";
import { type Column, tableLines } from "../../output/table.ts";

const columns: readonly Column[] = [
  { heading: "JOB", align: "left" },
  { heading: "SCHEDULE", align: "left" },
  { heading: "LAST RUN", align: "left" },
  { heading: "OUTCOME", align: "left" },
  { heading: "TOOK", align: "right", optional: true },
  { heading: "NEXT RUN", align: "left" },
  { heading: "RUN BY", align: "left", optional: true },
];

/** `quorate cron ls [PATH]`: lists the scheduled jobs. */
export const cronLs = defineCommand({
  name: "cron ls",
  summary: "List the scheduled jobs with their last and next runs, and say why one is overdue or has failed",
  details:
    "Lists the jobs of `quorate cron` and of the SDK's `everyCron`. It reads the name of every key below PATH that you may list, so give a PATH in a large store. Times are in UTC.",
  positionals: {
    path: { describe: "A job, or a directory with jobs", default: "/", completes: "key", directory: true },
  },
  examples: [
    ["quorate cron ls", "Find out why last night's job did not run"],
    ["quorate cron ls /jobs/report -o json", "Print the job's last run, last success and last failure"],
  ],
  async run(argv, context) {
    const { terminal, output } = context;
    const path = withoutSlash(argv.path);
    const { found, isAll, isPartial } = await withClient(context, { session: "none" }, async (client) => {
      const reader = storeReader(client);
      const { found: keys, isPartial } = await searchPaths(reader.names, path, jobOfRecord);
      return { ...(await eachPermitted(keys, (key) => readJob(reader, key))), isPartial };
    });
    const partial = isPartial || !isAll;
    if (partial) reportOmissions(terminal, "jobs", path, found.length);
    const nowMs = Date.now();
    const jobs = found.map((job) => ({ ...job, problems: jobProblems(job, nowMs) }));
    const text = (): string => {
      if (jobs.length === 0) return "";
      const rows = jobs.map((job) => cellsOf(job, nowMs));
      const remarks = jobs.flatMap((job) => [
        ...job.problems.flatMap(({ problem, advice }) => [`${job.key} ${problem}`, `  ${advice}`]),
        ...jobNotes(job, nowMs).map((note) => `${job.key} ${note}`),
      ]);
      const below = remarks.length === 0 ? [] : ["", ...remarks.map(escapeLine)];
      return `${[...tableLines(columns, rows, terminal.columns), ...below].join("\n")}\n`;
    };
    output.document({ path, jobs, ...(partial && { partial }) }, text, jobs);
    if (jobs.length === 0 && !output.structured)
      terminal.error(`quorate: there is no job at or below ${path}`);
  },
});

function cellsOf(job: Job, nowMs: number): string[] {
  const { key, lastRun, next, unrecordedRun } = job;
  const tookMs =
    lastRun?.outcome === "running" ? nowMs - Date.parse(lastRun.startedAt) : durationMsOf(lastRun);
  return [
    key,
    scheduleText(job),
    toSeconds(lastRun?.startedAt ?? unrecordedRun ?? "-"),
    lastRun?.outcome ?? "-",
    tookMs === undefined ? "-" : span(tookMs),
    toSeconds(next ?? "-"),
    formatClient(lastRun?.client) || "-",
  ];
}
