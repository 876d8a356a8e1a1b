import { useState } from "preact/hooks";
import { type Entry, type KeyEvent, numberOf, timeOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { keyAddress } from "../frame/route.ts";
import { Alert } from "../parts/alert.tsx";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { Pager, usePages } from "../parts/pager.tsx";
import { count, moment } from "../parts/quantity.ts";
import { visibleName } from "../parts/visible-name.ts";
import { Waiting } from "../parts/waiting.tsx";
import { restoreVersion } from "./save.ts";
import { useAuthors } from "./use-authors.ts";
import { useLive } from "./use-live.ts";
import { ValueDifference } from "./value-difference.tsx";
import { versionsUpTo } from "./versions.ts";

interface HistoryProps {
  readonly path: string;
  /** The revision that the page shows; 0 for the present. Later versions are not listed. */
  readonly revision: number;
  readonly mayWrite: boolean;
  readonly changed: () => void;
  /** Goes to the tab with the value. */
  readonly showValue: () => void;
}

/** A key's versions and their authors, with an action to restore one. Also works for a deleted key. */
export function History({ path, revision, mayWrite, changed, showValue }: HistoryProps) {
  const pages = usePages(revision);
  const loaded = useLive(async () => {
    const [versions, { entry }] = await Promise.all([
      versionsUpTo(path, pages.cursor),
      call<{ entry?: Entry }>("KV/get", { path }),
    ]);
    return { ...versions, present: entry };
  }, [path, pages.cursor]);
  const { events, present, older, isCompacted = false } = loaded.value ?? {};
  const [picked, setPicked] = useState<string | undefined>();
  const [against, setAgainst] = useState("");
  // Remember which version was current when the dialog opened, so that restoring cannot overwrite a later
  // change.
  const [restoring, setRestoring] = useState<
    { readonly restored: Entry; readonly entry: Entry | undefined } | undefined
  >();
  const { restored, entry } = restoring ?? {};
  if (events === undefined) return <Waiting of={loaded} />;
  const [newest] = events;
  if (newest === undefined)
    return (
      <p class="hint">
        {isCompacted ? "This key has no history since the last compaction." : "This key has no history."}
      </p>
    );
  const at = Math.max(
    0,
    events.findIndex((event) => revisionOf(event) === picked),
  );
  const shown = events[at] ?? newest;
  const other = events.find((event) => revisionOf(event) === against) ?? events[at + 1];
  const restore = async (): Promise<void> => {
    if (restored === undefined) return;
    const outcome = await restoreVersion(restored, entry);
    changed();
    if (!outcome.isSaved)
      throw new Error(
        "The key changed after the preview, so nothing was restored. Close this dialog and try again.",
      );
    location.hash = keyAddress(path, 0);
    announce(`Restored ${visibleName(path)} to its value of revision ${restored?.modRevision}.`);
  };
  const isPresent = shown.entry.modRevision === present?.modRevision;
  return (
    <div class="history">
      <div>
        {revision !== 0 && <p class="hint">Versions up to revision {count(revision)}:</p>}
        <Versions path={path} events={events} at={at} pick={setPicked} />
        <Pager
          titles={["Newer versions", "Older versions"]}
          pages={pages}
          next={older}
          ending={isCompacted ? "Older versions have been compacted." : undefined}
        />
        <Alert problem={loaded.problem} />
      </div>
      <div>
        <label class="against">
          Compared with{" "}
          <select value={against} onChange={(event) => setAgainst(event.currentTarget.value)}>
            <option value="">the previous version</option>
            {events.map((event) => (
              <option key={revisionOf(event)} value={revisionOf(event)}>
                revision {count(numberOf(event.entry.modRevision))}
              </option>
            ))}
          </select>
        </label>
        <Between one={shown} other={other} />
        {shown.kind === "EVENT_KIND_PUT" && (
          <p>
            <a href={keyAddress(path, numberOf(shown.entry.modRevision))} onClick={showValue}>
              Show the whole value
            </a>
          </p>
        )}
        {mayWrite && !isPresent && shown.kind === "EVENT_KIND_PUT" && (
          <button type="button" onClick={() => setRestoring({ restored: shown.entry, entry: present })}>
            Restore this version…
          </button>
        )}
      </div>
      {restored !== undefined && (
        <Confirm title="Restore version" action="Restore" run={restore} close={() => setRestoring(undefined)}>
          <p>
            Writes the value of revision {restored.modRevision} to <code>{path}</code>{" "}
            {entry === undefined
              ? "as a new key."
              : "as a new version. The current version stays in the history."}
          </p>
          <ValueDifference before={entry} after={restored} />
        </Confirm>
      )}
    </div>
  );
}

interface VersionsProps {
  readonly path: string;
  readonly events: readonly KeyEvent[];
  /** The index of the selected version. */
  readonly at: number;
  readonly pick: (revision: string) => void;
}

function Versions({ path, events, at, pick }: VersionsProps) {
  const authorOf = useAuthors(path, false);
  const authors = events.map(({ entry }) => authorOf(entry.modRevision ?? "", entry.user));
  return (
    <>
      <ol aria-label="Versions">
        {events.map((event, place) => {
          const { kind, entry } = event;
          const time = timeOf(entry);
          return (
            <li key={revisionOf(event)}>
              <button type="button" aria-pressed={place === at} onClick={() => pick(revisionOf(event))}>
                <span>
                  <strong>{count(numberOf(entry.modRevision))}</strong>{" "}
                  {kind === "EVENT_KIND_DELETE" ? "deleted" : `version ${entry.version ?? "1"}`}
                  {authors[place]}
                </span>
                {time !== undefined && <span class="hint">{moment(time)}</span>}
              </button>
            </li>
          );
        })}
      </ol>
      {authors.join("") === "" && (
        <p class="hint">Authors are recorded only for clients that authenticate.</p>
      )}
    </>
  );
}

/** Shows the diff between two versions, from the earlier to the later. */
function Between({ one, other }: { readonly one: KeyEvent; readonly other: KeyEvent | undefined }) {
  if (other === undefined) {
    return (
      <>
        <h3>As of revision {one.entry.modRevision}</h3>
        <ValueDifference before={undefined} after={one.entry} />
      </>
    );
  }
  const isLater = numberOf(other.entry.modRevision) > numberOf(one.entry.modRevision);
  const [before, after] = isLater ? [one, other] : [other, one];
  return (
    <>
      <h3>
        From revision {before.entry.modRevision} to {after.entry.modRevision}
      </h3>
      <ValueDifference before={before.entry} after={after.entry} />
    </>
  );
}

function revisionOf({ entry }: KeyEvent): string {
  return entry.modRevision ?? "";
}
