import { useState } from "preact/hooks";
import { parseObject } from "#common/json";
import { ConfigPaths, configBounds } from "#common/recipes/configurations";
import { type Entry, numberOf, timeOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { Difference } from "../keys/difference.tsx";
import { bytesOf, textOf } from "../keys/value.ts";
import { ChangeButton } from "../parts/change-button.tsx";
import { count, moment } from "../parts/quantity.ts";
import { useLoaded } from "../parts/use-loaded.ts";
import { Waiting } from "../parts/waiting.tsx";
import { documentsText, RollBack } from "./config-dialogs.tsx";

interface Version {
  readonly revision: string;
  readonly note: string;
  readonly user: string | undefined;
  readonly timeMs: number | undefined;
  readonly text: string;
}

interface ConfigVersionsProps {
  readonly path: string;
  /** A value that changes whenever the documents change. */
  readonly state: string;
  readonly changed: () => void;
}

/** The published versions of a configuration, newest first, each with its diff. */
export function ConfigVersions({ path, state, changed }: ConfigVersionsProps) {
  const versions = useLoaded(async () => {
    const paths = new ConfigPaths(path);
    const { nodes = [] } = await call<{ nodes?: readonly { readonly entry?: Entry }[] }>("KV/list", {
      path: paths.versions,
      limit: configBounds.versionsMax,
    });
    const entries = nodes.flatMap(({ entry }) => entry ?? []);
    const revisions = paths.versionRevisions(
      entries.map((entry) => ({ path: entry.path, modRevision: numberOf(entry.modRevision), entry })),
    );
    return [...revisions].flatMap(([{ entry }, revision]) => versionOf(entry, revision));
  }, [path, state]);
  const { value } = versions;
  const [selected, setSelected] = useState<string | undefined>();
  const [target, setTarget] = useState<Version | undefined>();
  if (value === undefined) return <Waiting of={versions} />;
  const newest = value[0];
  if (newest === undefined) return <p class="hint">No versions have been published.</p>;
  const at = value.findIndex(({ revision }) => revision === (selected ?? newest.revision));
  const shown = value[at];
  return (
    <div class="history">
      <ol aria-label={`Versions of ${path}`}>
        {value.map(({ revision, note, user, timeMs }, place) => (
          <li key={revision}>
            <button type="button" aria-pressed={place === at} onClick={() => setSelected(revision)}>
              <span>
                <strong>{count(numberOf(revision))}</strong> {note}
                {user !== undefined && ` by ${user}`}
              </span>
              {timeMs !== undefined && <span class="hint">{moment(timeMs)}</span>}
            </button>
          </li>
        ))}
      </ol>
      {shown === undefined ? (
        <p class="hint">Version {count(numberOf(selected))} is no longer kept.</p>
      ) : (
        <div>
          <Difference before={value[at + 1]?.text ?? ""} after={shown.text} />
          <ChangeButton onClick={() => setTarget(shown)}>Roll back to this version…</ChangeButton>
        </div>
      )}
      {target !== undefined && (
        <RollBack
          path={path}
          revision={target.revision}
          text={target.text}
          done={() => {
            setSelected(undefined);
            changed();
          }}
          close={() => setTarget(undefined)}
        />
      )}
    </div>
  );
}

/** Parses an entry as a published version of a configuration. Returns no version for any other entry. */
function versionOf(entry: Entry, revision: number | undefined): Version[] {
  if (revision === undefined) return [];
  const { note, documents } = parseObject(textOf(bytesOf(entry.value)) ?? "");
  return [
    {
      revision: String(revision),
      note: typeof note === "string" ? note : "",
      user: entry.user,
      timeMs: timeOf(entry),
      text: documentsText(documents),
    },
  ];
}
