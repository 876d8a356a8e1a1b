import { useState } from "preact/hooks";
import type { QueueCount } from "#common/recipes/queue-count";
import type { Me } from "../api/messages.ts";
import { KeyLink } from "../parts/key-link.tsx";
import { count } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { useFilter } from "../parts/use-filter.tsx";
import { DeadLetters } from "./dead-letters.tsx";
import { SearchSummary } from "./search-summary.tsx";
import { useFound } from "./use-found.ts";

interface Queue extends QueueCount {
  readonly path: string;
  /** Whether counting stopped early, so that each count may be higher. */
  readonly more: boolean;
}

/** The message queues, with how many messages are in each. */
export function Queues({ me }: { readonly me: Me }) {
  const filter = useFilter("Filter queues", "Name, or the /path to search");
  const queues = useFound<Queue>("queues", me, filter.text);
  const shown = queues.value?.found.filter(({ path }) => filter.matches(path)) ?? [];
  const [chosen, setChosen] = useState<string | undefined>();
  const withLetters = shown.filter(({ dead }) => dead > 0);
  const opened = withLetters.find(({ path }) => path === chosen) ?? withLetters[0];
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
          {shown.map((queue) => (
            <QueueRow
              key={queue.path}
              queue={queue}
              isOpen={queue === opened}
              open={() => setChosen(queue.path)}
            />
          ))}
        </Table>
      )}
      {shown.some(({ more }) => more) && (
        <p class="hint">
          Counts with a + are incomplete. <code>quorate queue count QUEUE</code> counts all messages.
        </p>
      )}
      {opened !== undefined && (
        <DeadLetters key={opened.path} queue={opened.path} count={opened.dead} changed={queues.reload} />
      )}
    </>
  );
}

interface QueueRowProps {
  readonly queue: Queue;
  /** Whether its dead letters are shown. */
  readonly isOpen: boolean;
  readonly open: () => void;
}

function QueueRow({ queue: { path, ready, taken, delayed, dead, more }, isOpen, open }: QueueRowProps) {
  const counted = (messages: number): string => `${count(messages)}${more ? "+" : ""}`;
  return (
    <tr>
      <td>
        <KeyLink path={path} />
      </td>
      <td class="number">{counted(ready)}</td>
      <td class="number">{counted(taken)}</td>
      <td class="number">{counted(delayed)}</td>
      <td class="number">
        {dead === 0 ? (
          counted(0)
        ) : (
          <button
            type="button"
            class="badge wrong"
            title="Show the dead letters"
            aria-pressed={isOpen}
            onClick={open}
          >
            {counted(dead)}
          </button>
        )}
      </td>
    </tr>
  );
}
