import { useState } from "preact/hooks";
import { nameOf } from "#common/key-paths";
import { type LetterStore, readDeadLetters, removeDeadLetters } from "#common/recipes/dead-letters";
import { QueuePaths } from "#common/recipes/message-queues";
import { type Entry, numberOf, type Rights, timeOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import type { TxnResponse } from "../keys/save.ts";
import { bytesOf, textOf } from "../keys/value.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { Confirm } from "../parts/dialog.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { announce } from "../parts/notice.tsx";
import { Pager, usePages } from "../parts/pager.tsx";
import { counted, moment } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { Waiting } from "../parts/waiting.tsx";

const PAGE_LETTERS = 50;

interface Action {
  readonly verb: "Redrive" | "Discard";
  readonly letters: readonly string[] | "all";
}

const store: LetterStore<Entry> = {
  async list(path, page) {
    const listed = await call<{
      nodes?: { path: string; entry?: Entry }[];
      more?: boolean;
      revision?: string;
    }>("KV/list", { path, ...page });
    return { nodes: listed.nodes ?? [], more: listed.more === true, revision: numberOf(listed.revision) };
  },
  get: async (path) => (await call<{ entry?: Entry }>("KV/get", { path })).entry,
};

interface DeadLettersProps {
  readonly queue: string;
  /** The number of letters. They are read again when it changes. */
  readonly count: number;
  readonly changed: () => void;
}

/** The dead letters of a queue with their reasons, and the actions that redrive or discard them. */
export function DeadLetters({ queue, count, changed }: DeadLettersProps) {
  const paths = new QueuePaths(queue);
  const pages = usePages("");
  const loaded = useLoaded(async () => {
    const [page, rights] = await Promise.all([
      readDeadLetters(store, paths, { limit: PAGE_LETTERS, after: pages.cursor }),
      call<Rights>("rights", { path: paths.dead }),
    ]);
    return { ...page, rights };
  }, [queue, pages.cursor, count]);
  const [action, setAction] = useState<Action | undefined>();
  const run = async ({ verb, letters }: Action): Promise<void> => {
    const removed = await removeDeadLetters(store, paths, letters, async ({ path, value, modRevision }) => {
      const send = { put: { path: paths.readyLane(paths.priorityOfDead(path)), value, sequential: true } };
      const then = [{ delete: { path, recursive: true } }, ...(verb === "Redrive" ? [send] : [])];
      const compares = [{ path, relation: "RELATION_EQUAL", modRevision }];
      return (await call<TxnResponse>("KV/txn", { compares, then })).succeeded === true;
    }).finally(() => {
      loaded.reload();
      changed();
    });
    announce(`${verb === "Redrive" ? "Requeued" : "Discarded"} ${counted(removed, "message")}.`);
  };
  const { letters = [], more, rights } = loaded.value ?? {};
  const buttons = (chosen: Action["letters"]) =>
    (["Redrive", "Discard"] as const)
      .filter((verb) => rights?.delete === true && (verb === "Discard" || rights.write))
      .map((verb) => (
        <ChangeButton key={verb} onClick={() => setAction({ verb, letters: chosen })}>
          {chosen === "all" ? `${verb} all…` : `${verb}…`}
        </ChangeButton>
      ));
  return (
    <section class="letters" aria-label={`Dead letters of ${queue}`}>
      <header class="title">
        <h2>Dead letters of {queue}</h2>
        <span class="actions">{buttons("all")}</span>
      </header>
      {(loaded.value === undefined || loaded.problem !== undefined) && <Waiting of={loaded} />}
      <Table label="Letters" columns={["Letter", "Since", "Reason", ""]} isStacked>
        {letters.map(({ letter, reason }) => {
          const timeMs = timeOf(letter);
          return (
            <tr key={letter.path}>
              <td>
                <KeyLink path={letter.path} name={nameOf(letter.path)} />
              </td>
              <td class="time">{timeMs !== undefined && moment(timeMs)}</td>
              <td class="subjects">{textOf(bytesOf(reason?.value))}</td>
              <td class="actions">{buttons([letter.path])}</td>
            </tr>
          );
        })}
      </Table>
      <Pager
        titles={["Previous", "Next"]}
        pages={pages}
        next={more ? letters.at(-1)?.letter.path : undefined}
      />
      {action !== undefined && (
        <Confirm
          title={`${action.verb} dead letters`}
          action={action.verb}
          isDangerous={action.verb === "Discard"}
          run={() => run(action)}
          close={() => setAction(undefined)}
        >
          <p>
            {action.letters === "all" ? "Every dead letter of " : "The dead letter "}
            <code>{action.letters === "all" ? queue : action.letters.join(", ")}</code>{" "}
            {action.verb === "Redrive" ? "is delivered again." : "is deleted."}
          </p>
        </Confirm>
      )}
    </section>
  );
}
