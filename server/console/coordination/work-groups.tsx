import type { Me } from "../api/messages.js";
import { addressOf } from "../frame/route.js";
import { count, counted } from "../parts/quantity.js";
import { Table } from "../parts/table.js";
import { Waiting } from "../parts/waiting.js";
import { NotAll } from "./not-all.js";
import { NothingHere } from "./nothing-here.js";
import { rangesOf } from "./ranges.js";
import { useFound } from "./use-found.js";

interface Worker {
  readonly id: string;
  readonly weight: number;
  readonly isHere: boolean;
  readonly assigned: readonly number[];
  /** Those that it works on now. */
  readonly owned: readonly number[];
}

interface WorkGroup {
  readonly path: string;
  readonly partitions: number;
  readonly workers: readonly Worker[];
}

/** Groups of workers that share partitions, with who has which. */
export function WorkGroups({ me }: { readonly me: Me }) {
  const groups = useFound<WorkGroup>("work-groups", me);
  const { value } = groups;
  if (value === undefined) return <Waiting of={groups} />;
  if (value.found.length === 0) {
    return (
      <NothingHere me={me} none="No workers share partitions">
        A program joins a group by <code>quorate.partitions</code> of the SDK.
      </NothingHere>
    );
  }
  return (
    <>
      <ul class="cards">
        {value.found.map((group) => (
          <GroupCard key={group.path} group={group} />
        ))}
      </ul>
      <NotAll isAll={value.isAll} />
    </>
  );
}

function GroupCard({ group: { path, partitions, workers } }: { readonly group: WorkGroup }) {
  const owned = new Set(workers.flatMap((worker) => worker.owned));
  const free = Array.from({ length: partitions }, (_, at) => at).filter((partition) => !owned.has(partition));
  const here = workers.filter(({ isHere }) => isHere).length;
  return (
    <li class="card">
      <header>
        <h2>
          <a href={addressOf("keys", path)}>{path}</a>
        </h2>
        <span class="hint">
          {counted(partitions, "partition")}, {counted(here, "worker")}
        </span>
      </header>
      {free.length > 0 && (
        <p class="banner risky">
          <strong>Nobody works on {free.length === partitions ? "any of them" : rangesOf(free)}.</strong>{" "}
          {here === 0
            ? "The group has no worker."
            : "If this lasts, a worker cannot take over what it is to do."}
        </p>
      )}
      <Table label={`Workers of ${path}`} columns={["Worker", "#Weight", "#Partitions", "Which"]}>
        {workers.map(({ id, weight, isHere, assigned, owned: own }) => {
          const due = assigned.filter((partition) => !own.includes(partition));
          return (
            <tr key={id}>
              <td>
                {id} {!isHere && <span class="badge wrong">gone</span>}
              </td>
              <td class="number">{weight}</td>
              <td class="number">{count(own.length)}</td>
              <td>
                {rangesOf(own)}
                {due.length > 0 && <span class="hint"> to come: {rangesOf(due)}</span>}
              </td>
            </tr>
          );
        })}
      </Table>
    </li>
  );
}
