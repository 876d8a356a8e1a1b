import type { Me } from "../api/messages.js";
import { KeyLink } from "../parts/key-link.js";
import { count, counted } from "../parts/quantity.js";
import { Table } from "../parts/table.js";
import { NoMatch, useFilter } from "../parts/use-filter.js";
import { Waiting } from "../parts/waiting.js";
import { EmptyState } from "./empty-state.js";
import { IncompleteNotice } from "./incomplete-notice.js";
import { rangesOf } from "./ranges.js";
import { type ClientOf, useClients } from "./use-clients.js";
import { useFound } from "./use-found.js";

interface Worker {
  readonly id: string;
  readonly weight: number;
  readonly isHere: boolean;
  readonly leaseId: string;
  readonly assigned: readonly number[];
  /** The partitions that the worker currently owns. */
  readonly owned: readonly number[];
}

interface WorkGroup {
  readonly path: string;
  readonly partitions: number;
  readonly workers: readonly Worker[];
}

/** Lists worker groups and their partition assignments. */
export function WorkGroups({ me }: { readonly me: Me }) {
  const groups = useFound<WorkGroup>("work-groups", me);
  const { value } = groups;
  const filter = useFilter("Filter worker groups", "Group, worker, host or application");
  const clientOf = useClients(
    value?.found.flatMap(({ workers }) => workers.map(({ leaseId }) => leaseId)) ?? [],
  );
  if (value === undefined) return <Waiting of={groups} />;
  if (value.found.length === 0) {
    return (
      <EmptyState me={me} none="There are no worker groups">
        An application joins a group with the SDK's <code>quorate.partitions</code>.
      </EmptyState>
    );
  }
  const shown = value.found.filter(({ path, workers }) =>
    filter.matches(path, ...workers.flatMap(({ id, leaseId }) => [id, clientOf(leaseId)])),
  );
  return (
    <>
      {filter.field}
      {shown.length === 0 && <NoMatch />}
      <ul class="cards">
        {shown.map((group) => (
          <GroupCard key={group.path} group={group} clientOf={clientOf} />
        ))}
      </ul>
      <IncompleteNotice isAll={value.isAll} />
    </>
  );
}

function GroupCard({
  group: { path, partitions, workers },
  clientOf,
}: {
  readonly group: WorkGroup;
  readonly clientOf: ClientOf;
}) {
  const owned = new Set(workers.flatMap((worker) => worker.owned));
  const free = Array.from({ length: partitions }, (_, at) => at).filter((partition) => !owned.has(partition));
  const here = workers.filter(({ isHere }) => isHere).length;
  return (
    <li class="card">
      <header>
        <h2>
          <KeyLink path={path} />
        </h2>
        <span class="hint">
          {counted(partitions, "partition")}, {counted(here, "worker")}
        </span>
      </header>
      {free.length > 0 && (
        <p class="banner risky">
          <strong>Partitions without an owner: {free.length === partitions ? "all" : rangesOf(free)}.</strong>{" "}
          {here === 0
            ? "The group has no workers."
            : "If this persists, a worker is failing to acquire its assigned partitions."}
        </p>
      )}
      <Table label={`Workers of ${path}`} columns={["Worker", "#Weight", "#Partitions", "Owned"]}>
        {workers.map(({ id, weight, isHere, assigned, owned: own, leaseId }) => {
          const due = assigned.filter((partition) => !own.includes(partition));
          return (
            <tr key={id}>
              <td>
                {id} {!isHere && <span class="badge wrong">left</span>}
                <p class="hint">{clientOf(leaseId)}</p>
              </td>
              <td class="number">{weight}</td>
              <td class="number">{count(own.length)}</td>
              <td>
                {rangesOf(own)}
                {due.length > 0 && <span class="hint"> pending: {rangesOf(due)}</span>}
              </td>
            </tr>
          );
        })}
      </Table>
    </li>
  );
}
