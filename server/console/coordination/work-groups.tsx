import type { Me } from "../api/messages.ts";
import { KeyLink } from "../parts/key-link.tsx";
import { count, counted } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { useFilter } from "../parts/use-filter.tsx";
import { rangesOf } from "./ranges.ts";
import { SearchSummary } from "./search-summary.tsx";
import { type ClientOf, useClients } from "./use-clients.ts";
import { useFound } from "./use-found.ts";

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
  const filter = useFilter(
    "Filter worker groups",
    "Group, worker, host or application; or the /path to search",
  );
  const groups = useFound<WorkGroup>("work-groups", me, filter.text);
  const found = groups.value?.found ?? [];
  const clientOf = useClients(found.flatMap(({ workers }) => workers.map(({ leaseId }) => leaseId)));
  const shown = found.filter(({ path, workers }) =>
    filter.matches(path, ...workers.flatMap(({ id, leaseId }) => [id, clientOf(leaseId)])),
  );
  return (
    <>
      {filter.field}
      <SearchSummary
        me={me}
        search={groups}
        filter={filter.text}
        shown={shown.length}
        none="There are no worker groups"
      >
        An application joins a group with the SDK's <code>quorate.partitions</code>.
      </SearchSummary>
      <ul class="cards">
        {shown.map((group) => (
          <GroupCard key={group.path} group={group} clientOf={clientOf} />
        ))}
      </ul>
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
