import { useState } from "preact/hooks";
import type { Entry } from "../api/messages.js";
import { call } from "../api/request.js";
import { keyAddress } from "../frame/route.js";
import { count, counted, moment } from "../parts/quantity.js";
import { useLoaded } from "../parts/use-loaded.js";
import { visibleName } from "../parts/visible-name.js";
import { Waiting } from "../parts/waiting.js";
import { timeIn } from "./time-travel.js";
import { ValueDifference } from "./value-difference.js";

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
  }[];
  readonly isExact: boolean;
  readonly isCompacted: boolean;
  /** The newest revision of the next page. */
  readonly older?: number;
}

/** Lists the changes to a subtree since a given time, newest first, up to `revision` (0 for the latest). */
export function SubtreeChanges({ path, revision }: { readonly path: string; readonly revision: number }) {
  const [since, setSince] = useState("");
  const [older, setOlder] = useState<number | undefined>();
  const to = older ?? revision;
  const changes = useLoaded(
    async () => await call<Changes>("changes", { path, to, sinceMs: since === "" ? 0 : timeIn(since) }),
    [path, since, to],
  );
  const { value } = changes;
  const submit = (event: SubmitEvent & { readonly currentTarget: HTMLFormElement }): void => {
    event.preventDefault();
    setSince(String(new FormData(event.currentTarget).get("since")).trim());
    setOlder(undefined);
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
      {value === undefined && <Waiting of={changes} />}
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
              {each.user !== "" && `, by ${each.user}`}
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
      {value?.older !== undefined && (
        <button type="button" onClick={() => setOlder(value.older)}>
          Older changes
        </button>
      )}
      {value?.older === undefined && value?.isCompacted === true && (
        <p class="hint">Older changes have been compacted.</p>
      )}
    </section>
  );
}

type ChangeProps = ChangedKey & { readonly revision: number };

function Change(props: ChangeProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span class={`badge ${props.kind === "deleted" ? "wrong" : ""}`}>{props.kind}</span>{" "}
        {visibleName(props.path)}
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
