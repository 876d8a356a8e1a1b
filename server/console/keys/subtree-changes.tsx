import { useState } from "preact/hooks";
import type { Entry } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { keyAddress } from "../frame/route.ts";
import { Alert } from "../parts/alert.tsx";
import { Pager, usePages } from "../parts/pager.tsx";
import { count, counted, moment } from "../parts/quantity.ts";
import { useLoaded } from "../parts/use-loaded.ts";
import { visibleName } from "../parts/visible-name.ts";
import { Waiting } from "../parts/waiting.tsx";
import { timeIn } from "./time-travel.tsx";
import { useAuthors } from "./use-authors.ts";
import { useLiveScan } from "./use-live.ts";
import { ValueDifference } from "./value-difference.tsx";

interface ChangedKey {
  readonly path: string;
  readonly kind: "created" | "updated" | "deleted";
}

interface Changes {
  readonly revisions: readonly {
    readonly revision: number;
    /** 0 if unknown. */
    readonly timeMs: number;
    readonly user: string;
    /** The first few changed keys. `count` is their total number. */
    readonly keys: readonly ChangedKey[];
    readonly count: number;
    /** The deepest path that has all deleted keys at or below it, "" for the root; absent if none was deleted. */
    readonly deletedAt?: string;
  }[];
  readonly isExact: boolean;
  readonly isCompacted: boolean;
  /** The newest revision of the next page. */
  readonly older?: number;
}

/** Lists the changes to a subtree since a given time, newest first, up to `revision` (0 for the latest). */
export function SubtreeChanges({ path, revision }: { readonly path: string; readonly revision: number }) {
  const [since, setSince] = useState("");
  const pages = usePages(revision);
  const to = pages.cursor;
  const changes = useLiveScan(
    async () => await call<Changes>("changes", { path, to, sinceMs: since === "" ? 0 : timeIn(since) }),
    [path, since, to],
  );
  const { value } = changes;
  const authorOf = useAuthors(path, true);
  const submit = (event: SubmitEvent & { readonly currentTarget: HTMLFormElement }): void => {
    event.preventDefault();
    setSince(String(new FormData(event.currentTarget).get("since")).trim());
    pages.reset();
    changes.reload();
  };
  return (
    <section class="changes" aria-label="Changes">
      <form class="across" onSubmit={submit}>
        <label>
          Since
          <input name="since" placeholder="14:00, 15m or 2030-01-31 14:00" spellcheck={false} />
        </label>
        <button type="submit">Show changes</button>
      </form>
      {value === undefined ? <Waiting of={changes} /> : <Alert problem={changes.problem} />}
      {value?.isExact === false && (
        <p class="banner risky">
          The retained history has no record of that time. Changes with an unknown time may be older.
        </p>
      )}
      {value?.revisions.length === 0 && (
        <p class="hint">
          {value.older === undefined ? "No changes." : `No changes after revision ${count(value.older)}.`}
        </p>
      )}
      <ol class="timeline">
        {value?.revisions.map((each) => (
          <li key={each.revision}>
            <p>
              <strong>{each.timeMs === 0 ? "Time unknown" : moment(each.timeMs)}</strong>,{" "}
              <a href={keyAddress(path === "/" ? "" : path, each.revision)}>
                revision {count(each.revision)}
              </a>
              {authorOf(each.revision, each.user).replace(/^ /, ", ")}
              {each.deletedAt !== undefined && each.revision > 1 && (
                <>
                  {". "}
                  <a href={keyAddress(each.deletedAt === "/" ? "" : each.deletedAt, each.revision - 1)}>
                    {each.deletedAt === "/" ? "View" : "View or restore"} the deleted keys
                  </a>
                </>
              )}
            </p>
            {each.keys.map((key) => (
              <Change key={key.path} {...key} revision={each.revision} />
            ))}
            {each.count > each.keys.length && (
              <p class="hint">and {counted(each.count - each.keys.length, "more key")}</p>
            )}
          </li>
        ))}
      </ol>
      <Pager
        titles={["Newer changes", "Older changes"]}
        pages={pages}
        next={value?.older}
        ending={value?.isCompacted ? "Older changes have been compacted." : undefined}
      />
    </section>
  );
}

type ChangeProps = ChangedKey & { readonly revision: number };

function Change(props: ChangeProps) {
  const [isOpen, setOpen] = useState(false);
  const { path, kind, revision } = props;
  if (kind === "deleted") {
    return (
      <p class="change">
        <span class="badge wrong">{kind}</span>{" "}
        <a href={keyAddress(path, revision - 1)}>{visibleName(path)}</a>
      </p>
    );
  }
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary class="change">
        <span class="badge">{kind}</span> {visibleName(path)}
      </summary>
      {isOpen && <ChangeDiff {...props} />}
    </details>
  );
}

function ChangeDiff({ path, kind, revision }: ChangeProps) {
  const versions = useLoaded(async () => {
    const at = async (asOf: number) =>
      (await call<{ entry?: Entry }>("KV/get", { path, revision: asOf })).entry;
    return { before: kind === "created" ? undefined : await at(revision - 1), after: await at(revision) };
  }, [path, revision]);
  return versions.value === undefined ? <Waiting of={versions} /> : <ValueDifference {...versions.value} />;
}
