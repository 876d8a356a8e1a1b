import { useState } from "preact/hooks";
import { formatClient } from "#common/client-info";
import { span } from "#common/format";
import { durationMsOf, type Job, type JobProblem, scheduleText } from "#common/health/jobs";
import type { Me } from "../api/messages.ts";
import { Advice } from "../parts/advice.tsx";
import { ChangeButton } from "../parts/change-button.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { moment } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { useFilter } from "../parts/use-filter.tsx";
import { RunJob } from "./run-job.tsx";
import { SearchSummary } from "./search-summary.tsx";
import { useFound } from "./use-found.ts";

interface ListedJob extends Job {
  readonly path: string;
  /** Whether a process is there to run it, and the user may request that. */
  readonly mayRun: boolean;
  readonly problems: readonly JobProblem[];
  readonly notes: readonly string[];
}

/** The scheduled jobs, with their last and next runs. */
export function Jobs({ me }: { readonly me: Me }) {
  const filter = useFilter("Filter jobs", "Name, or the /path to search");
  const jobs = useFound<ListedJob>("jobs", me, filter.text);
  const shown = jobs.value?.found.filter(({ key }) => filter.matches(key)) ?? [];
  const [requested, setRequested] = useState<string | undefined>();
  return (
    <>
      {filter.field}
      <SearchSummary
        me={me}
        search={jobs}
        filter={filter.text}
        shown={shown.length}
        none="There are no scheduled jobs"
      >
        Try <code>npx quorate cron /jobs/report "* * * * *" -- date</code>
      </SearchSummary>
      {shown.length > 0 && (
        <Table
          label="Jobs"
          columns={["Job", "Schedule", "Last run", "Outcome", "#Took", "Next run", "Run by", ""]}
        >
          {shown.map((job) => (
            <JobRow key={job.key} job={job} run={() => setRequested(job.key)} />
          ))}
        </Table>
      )}
      {shown.map((job) => (
        <Remarks key={job.key} job={job} />
      ))}
      {requested !== undefined && (
        <RunJob job={requested} done={jobs.reload} close={() => setRequested(undefined)} />
      )}
    </>
  );
}

function JobRow({ job, run }: { readonly job: ListedJob; readonly run: () => void }) {
  const { key, lastRun, unrecordedRun, next } = job;
  const tookMs = durationMsOf(lastRun);
  const hasFailed = lastRun?.outcome === "failed" || lastRun?.outcome === "interrupted";
  return (
    <tr>
      <td>
        <KeyLink path={key} />
      </td>
      <td>
        <code class="schedule">{scheduleText(job)}</code>
      </td>
      <td class="time">{localTime(lastRun?.startedAt ?? unrecordedRun)}</td>
      <td>{lastRun && <span class={hasFailed ? "badge wrong" : "badge"}>{lastRun.outcome}</span>}</td>
      <td class="number">{tookMs !== undefined && span(tookMs)}</td>
      <td class="time">{localTime(next)}</td>
      <td class="client">{formatClient(lastRun?.client)}</td>
      <td class="actions">{job.mayRun && <ChangeButton onClick={run}>Run now…</ChangeButton>}</td>
    </tr>
  );
}

function localTime(time: string | undefined): string {
  return time === undefined ? "" : moment(Date.parse(time));
}

function Remarks({ job: { key, problems, notes } }: { readonly job: ListedJob }) {
  return (
    <>
      {problems.map(({ problem, advice }) => (
        <p key={advice}>
          <strong>{key}</strong> {problem}
          <br />
          <Advice text={advice} />
        </p>
      ))}
      {notes.map((note) => (
        <p key={note} class="hint">
          {key} {note}
        </p>
      ))}
    </>
  );
}
