import { parseObject } from "@quorate/common/json";
import { ConfigPaths } from "@quorate/common/recipes/configurations";
import { useState } from "preact/hooks";
import { type Entry, numberOf } from "../api/messages.js";
import { ask } from "../api/request.js";
import { Difference } from "../keys/difference.js";
import { bytesOf, textOf } from "../keys/value.js";
import { count, moment } from "../parts/quantity.js";
import { useLoaded } from "../parts/use-loaded.js";
import { useTimes } from "../parts/use-times.js";
import { Waiting } from "../parts/waiting.js";

/** States that the SDK keeps. */
const KEPT = 20;

interface Version {
  readonly revision: string;
  readonly note: string;
  readonly user: string | undefined;
  readonly text: string;
}

/** Earlier states of a configuration, the newest first, each with what it changed. */
export function ConfigVersions({ path }: { readonly path: string }) {
  const versions = useLoaded(async () => {
    const paths = new ConfigPaths(path);
    const { nodes = [] } = await ask<{ nodes?: readonly { readonly entry?: Entry }[] }>("KV/list", {
      path: paths.versions,
      limit: KEPT,
    });
    return nodes
      .flatMap(({ entry }) => (entry === undefined ? [] : versionOf(entry, paths)))
      .sort((a, b) => numberOf(b.revision) - numberOf(a.revision));
  }, [path]);
  const { value } = versions;
  const times = useTimes(value?.map(({ revision }) => revision) ?? []);
  const [at, setAt] = useState(0);
  if (value === undefined) return <Waiting of={versions} />;
  const shown = value[at];
  if (shown === undefined) return <p class="hint">No state is kept.</p>;
  return (
    <div class="history">
      <ol aria-label={`States of ${path}`}>
        {value.map(({ revision, note, user }, place) => {
          const time = times(revision);
          return (
            <li key={revision}>
              <button type="button" aria-pressed={place === at} onClick={() => setAt(place)}>
                <span>
                  <strong>{count(numberOf(revision))}</strong> {note}
                  {user !== undefined && ` by ${user}`}
                </span>
                {time !== undefined && <span class="hint">{moment(time)}</span>}
              </button>
            </li>
          );
        })}
      </ol>
      <div>
        <Difference before={value[at + 1]?.text ?? ""} after={shown.text} />
        {at > 0 && (
          <p class="hint">
            To go back to this state: <code>{`quorate config rollback ${path} ${shown.revision}`}</code>
          </p>
        )}
      </div>
    </div>
  );
}

/** The version in an entry; none if the entry is something else. */
function versionOf({ path, value, modRevision, user }: Entry, paths: ConfigPaths): Version[] {
  const revision = paths.versionAt(path, numberOf(modRevision));
  if (revision === undefined) return [];
  const { note, documents } = parseObject(textOf(bytesOf(value)) ?? "");
  return [
    {
      revision: String(revision),
      note: typeof note === "string" ? note : "",
      user,
      text: JSON.stringify(documents, undefined, 2) ?? "",
    },
  ];
}
