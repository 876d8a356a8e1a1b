import { useState } from "preact/hooks";
import { numberOf, type Rights } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { addressOf } from "../frame/route.ts";
import { Alert } from "../parts/alert.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { bytes, count, counted } from "../parts/quantity.ts";
import { Table } from "../parts/table.tsx";
import { visibleName } from "../parts/visible-name.ts";
import { type Quota, SetQuota } from "./set-quota.tsx";
import { labelOf } from "./tree.ts";
import { tilesOf } from "./treemap.ts";
import { useLive } from "./use-live.ts";

interface Usage {
  readonly keys: number;
  readonly bytes: number;
}

interface SizesResponse extends Usage {
  readonly parts: readonly (Usage & { readonly path: string; readonly isDirectory: boolean })[];
  /** The combined usage of the remaining children. */
  readonly others?: Usage;
}

/** Shows the space usage below a directory, and its quotas. */
export function Sizes({ path }: { readonly path: string }) {
  const { value, problem, reload } = useLive(async () => {
    const [sizes, rights, { quotas = [] }] = await Promise.all([
      call<SizesResponse>("sizes", { path }),
      call<Rights>("rights", { path }),
      call<{ quotas?: readonly Quota[] }>("quotas"),
    ]);
    return { ...sizes, quotas, mayLimit: rights.quota };
  }, [path]);
  const [limited, setLimited] = useState<string | undefined>();
  if (value === undefined)
    return <p class={problem === undefined ? "hint" : "problem"}>{problem ?? "Measuring…"}</p>;
  const { parts, others, quotas, mayLimit } = value;
  const tiles = tilesOf([
    ...parts.map((part) => ({ ...part, name: visibleName(labelOf(part.path)) })),
    ...(others === undefined ? [] : [{ ...others, name: "other keys", path: undefined, isDirectory: false }]),
  ]);
  const about = quotas.filter((quota) => isRelated(quota.path, path));
  return (
    <section class="sizes" aria-label="Sizes">
      <p class="strip">
        <span>
          <strong>{bytes(value.bytes)}</strong> in {counted(value.keys, "key")}
        </span>
        {mayLimit && (
          <button type="button" onClick={() => setLimited(path)}>
            Set quota…
          </button>
        )}
      </p>
      <Alert problem={problem} />
      <ul class="treemap">
        {tiles.map(({ part, ...place }) => {
          const text = `${part.name}: ${bytes(part.bytes)}, ${counted(part.keys, "key")}`;
          const style = Object.fromEntries(Object.entries(place).map(([side, share]) => [side, `${share}%`]));
          return (
            <li key={part.path ?? ""} class={part.isDirectory ? "directory" : ""} style={style} title={text}>
              {part.path === undefined ? (
                <span>{text}</span>
              ) : (
                <a href={addressOf("keys", part.path)}>
                  <strong>{part.name}</strong> {bytes(part.bytes)}
                </a>
              )}
            </li>
          );
        })}
      </ul>
      {about.length > 0 && (
        <Table label="Quotas" columns={["Path", "Keys", "Bytes", ""]}>
          {about.map((quota) => (
            <tr key={quota.path}>
              <td>
                <a href={addressOf("keys", quota.path === "/" ? "" : quota.path)}>{quota.path}</a>
              </td>
              <td>
                <Used of={quota.path} used={quota.keys} most={quota.keysMax} shown={count} />
              </td>
              <td>
                <Used of={quota.path} used={quota.bytes} most={quota.bytesMax} shown={bytes} />
              </td>
              <td class="actions">
                {mayLimit && quota.path.startsWith(path) && (
                  <button type="button" onClick={() => setLimited(quota.path)}>
                    Edit…
                  </button>
                )}
              </td>
            </tr>
          ))}
        </Table>
      )}
      <Table label="Sizes of the children" columns={["Name", "Keys", "Size"]}>
        {tiles.map(({ part }) => (
          <tr key={part.path ?? ""}>
            <td>
              {part.path === undefined ? part.name : <KeyLink path={part.path} name={labelOf(part.path)} />}
            </td>
            <td>{count(part.keys)}</td>
            <td>{bytes(part.bytes)}</td>
          </tr>
        ))}
      </Table>
      {limited !== undefined && (
        <SetQuota
          path={limited}
          quota={quotas.find((quota) => quota.path === limited)}
          done={reload}
          close={() => setLimited(undefined)}
        />
      )}
    </section>
  );
}

interface UsedProps {
  readonly of: string;
  readonly used: string | undefined;
  readonly most: string | undefined;
  readonly shown: (value: number) => string;
}

function Used({ of, used, most, shown }: UsedProps) {
  const [now, max] = [numberOf(used), numberOf(most)];
  if (max === 0) return <>{shown(now)}, no limit</>;
  return (
    <>
      <progress max={max} value={now} aria-label={`Used by ${of}`} />
      {shown(now)} of {shown(max)}
    </>
  );
}

/** Whether either subtree contains the other. */
function isRelated(one: string, other: string): boolean {
  const [a, b] = [one, other].map((path) => (path === "/" ? "/" : `${path}/`)) as [string, string];
  return a.startsWith(b) || b.startsWith(a);
}
