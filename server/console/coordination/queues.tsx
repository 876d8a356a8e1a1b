import type { Me } from "../api/messages.js";
import { addressOf } from "../frame/route.js";
import { count } from "../parts/quantity.js";
import { Table } from "../parts/table.js";
import { useFilter } from "../parts/use-filter.js";
import { SearchSummary } from "./search-summary.js";
import { useDirectories } from "./use-found.js";

interface Queue {
  readonly path: string;
  /** The counts of ready or claimed messages, delayed messages, and dead letters. */
  readonly waiting: number;
  readonly delayed: number;
  readonly dead: number;
  /** How many of the `waiting` messages a consumer has claimed. */
  readonly received: number;
  readonly more: boolean;
}

/** The message queues, with how many messages are in each. */
export function Queues({ me }: { readonly me: Me }) {
  const filter = useFilter("Filter queues", "Name, or the /path to search");
  const queues = useDirectories<Queue>("queues", me, filter.text);
  const shown = queues.value?.found.filter(({ path }) => filter.matches(path)) ?? [];
  return (
    <>
      {filter.field}
      <SearchSummary
        me={me}
        search={queues}
        filter={filter.text}
        shown={shown.length}
        none="No queues have messages"
      >
        Try <code>npx quorate queue send /queues/mail ann@example.com</code>
      </SearchSummary>
      {shown.length > 0 && (
        <Table label="Queues" columns={["Queue", "#Ready", "#In flight", "#Delayed", "#Dead-lettered"]}>
          {shown.map(({ path, waiting, received, delayed, dead, more }) => (
            <tr key={path}>
              <td>
                <a href={addressOf("keys", path)}>{path}</a>
              </td>
              <td class="number">{count(Math.max(0, waiting - received))}</td>
              <td class="number">{count(received)}</td>
              <td class="number">
                {count(delayed)}
                {more && "+"}
              </td>
              <td class="number">
                {dead === 0 ? (
                  0
                ) : (
                  <a class="badge wrong" href={addressOf("keys", `${path}/dead`)}>
                    {count(dead)}
                  </a>
                )}
              </td>
            </tr>
          ))}
        </Table>
      )}
      {shown.some(({ dead }) => dead > 0) && (
        <p class="hint">
          Dead-lettered messages have exceeded their delivery attempts.{" "}
          <code>quorate queue redrive QUEUE</code> queues them again.
        </p>
      )}
    </>
  );
}
