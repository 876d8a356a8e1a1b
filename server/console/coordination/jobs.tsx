import { formatClient } from "@quorate/common/client-info";
import { span } from "@quorate/common/format";
import {
  durationMsOf,
  type Job,
  type JobProblem,
  scheduleText,
  toSeconds,
} from "@quorate/common/health/jobs";
import type { Me } from "../api/messages.js";
import { Advice } from "../parts/advice.js";
import { KeyLink } from "../parts/key-link.js";
import { Table } from "../parts/table.js";
import { useFilter } from "../parts/use-filter.js";
import { SearchSummary } from "./search-summary.js";
import { useFound } from "./use-found.js";

interface ListedJob extends Job {
  readonly path: string;
  readonly problems: readonly JobProblem[];
  readonly notes: readonly string[];
}

/** The scheduled jobs, with their last and next runs. */
export function Jobs({ me }: { readonly me: Me }) {
  const filter = useFilter("Filter jobs", "Name, or the /path to search");
  const jobs = useFound<ListedJob>("jobs", me, filter.text);
  const shown = jobs.value?.found.filter(({ key }) => filter.matches(key)) ?? [];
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
          columns={["Job", "Schedule", "Last run", "Outcome", "#Took", "Next run", "Run by"]}
        >
          {shown.map((job) => (
            <JobRow key={job.key} job={job} />
          ))}
        </Table>
      )}
      {shown.map((job) => (
        <Remarks key={job.key} job={job} />
      ))}
    </>
  );
}

function JobRow({ job }: { readonly job: ListedJob }) {
  const { key, lastRun, unrecordedRun, next } = job;
  const tookMs = durationMsOf(lastRun);
  const hasFailed = lastRun?.outcome === "failed" || lastRun?.outcome === "interrupted";
  return (
    <tr>
      <td>
        <KeyLink path={key} />
      </td>
      <td>
        <code>{scheduleText(job)}</code>
      </td>
      <td>{toSeconds(lastRun?.startedAt ?? unrecordedRun ?? "")}</td>
      <td>{lastRun && <span class={hasFailed ? "badge wrong" : "badge"}>{lastRun.outcome}</span>}</td>
      <td class="number">{tookMs !== undefined && span(tookMs)}</td>
      <td>{toSeconds(next ?? "")}</td>
      <td>{formatClient(lastRun?.client)}</td>
    </tr>
  );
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
