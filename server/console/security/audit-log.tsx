import { useState } from "preact/hooks";
import { call, messageOf } from "../api/request.ts";
import { Advice } from "../parts/advice.tsx";
import { moment } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { useLoaded } from "../parts/use-loaded.ts";

interface AuditRecord {
  readonly time: string;
  readonly user?: string;
  readonly application?: string;
  readonly address?: string;
  readonly call?: string;
  readonly outcome?: string;
  readonly subjects?: readonly string[];
  readonly lost?: number;
}

interface Records {
  /** Whether this node keeps an audit log in a file. */
  readonly kept: boolean;
  readonly records: readonly AuditRecord[];
  readonly next?: { readonly cursor: string };
}

const filters = {
  user: "User",
  application: "Application",
  call: "Call",
  subjects: "Key or name",
  outcome: "Outcome",
} as const;

/** This node's audit log of changes and denied requests, newest first. */
export function AuditLog() {
  const [filter, setFilter] = useState<Readonly<Record<string, string>>>({});
  const { value, problem } = useLoaded(() => call<Records>("audit", { filter }), [filter]);
  const [older, setOlder] = useState<{ readonly of: Records; readonly page: Records } | undefined>();
  const [failure, setFailure] = useState<string | undefined>();
  if (value === undefined && problem !== undefined) return <p class="problem">{problem}</p>;
  if (value?.kept === false) {
    return (
      <p class="nothing">
        <Advice text="This node does not write an audit log to a file. Start it with `--audit-log FILE`." />
      </p>
    );
  }
  const more = older !== undefined && older.of === value ? older.page : undefined;
  const records = [...(value?.records ?? []), ...(more?.records ?? [])];
  const next = (more ?? value)?.next;
  const goOn = async (): Promise<void> => {
    if (value === undefined) return;
    try {
      const page = await call<Records>("audit", { filter, ...next });
      setOlder({ of: value, page: { ...page, records: [...(more?.records ?? []), ...page.records] } });
    } catch (thrown) {
      setFailure(messageOf(thrown));
    }
  };
  return (
    <section aria-label="Audit log">
      <form class="across" onSubmit={(event) => event.preventDefault()}>
        {Object.entries(filters).map(([field, title]) => (
          <label key={field}>
            {title}
            <input
              spellcheck={false}
              value={filter[field] ?? ""}
              onInput={(event) => setFilter({ ...filter, [field]: event.currentTarget.value })}
            />
          </label>
        ))}
      </form>
      <Table label="Records" columns={["Time", "User", "Application", "Call", "Key or name", "Outcome"]}>
        {records.map((record, at) => (
          <tr key={at}>
            <td class="time" title={record.address}>
              {moment(Date.parse(record.time))}
            </td>
            <td>{record.user || "anonymous"}</td>
            <td>{record.application}</td>
            <td>
              {record.call?.split("/").at(-1) ??
                (record.lost === undefined ? "" : `${record.lost} records lost`)}
            </td>
            <td class="subjects">{record.subjects?.join(", ")}</td>
            <td>
              <span class={`badge ${record.outcome === "ok" ? "" : "wrong"}`}>{record.outcome}</span>
            </td>
          </tr>
        ))}
      </Table>

      {value !== undefined && records.length === 0 && (
        <p class="nothing">No matching records in the part of the log that was searched.</p>
      )}
      {failure !== undefined && <p class="problem">{failure}</p>}
      {next !== undefined && (
        <button type="button" onClick={() => void goOn()}>
          Older records
        </button>
      )}
    </section>
  );
}
