import type { Entry } from "../api/messages.js";
import { call } from "../api/request.js";
import { keyAddress } from "../frame/route.js";
import { Confirm } from "../parts/dialog.js";
import { counted } from "../parts/quantity.js";
import { useLoaded } from "../parts/use-loaded.js";
import { visibleName } from "../parts/visible-name.js";
import { configurationsOf, save } from "./save.js";
import { versionNumbering } from "./version-paths.js";

/** Maximum number of keys per copy. A transaction allows 128 operations and 128 compares. */
const KEYS_MAX = 120;

interface CopyKeysProps {
  readonly path: string;
  /** Whether the originals are deleted. */
  readonly isRename: boolean;
  readonly done: () => void;
  readonly close: () => void;
}

interface Listing {
  readonly revision?: string;
  readonly nodes?: readonly { readonly entry?: Entry }[];
  readonly more?: boolean;
}

/**
 * Atomically copies or renames a key and its subtree, provided that they have not changed since the preview.
 */
export function CopyKeys({ path, isRename, done, close }: CopyKeysProps) {
  const { value, problem, reload } = useLoaded(async () => {
    const {
      revision = "0",
      nodes = [],
      more = false,
    } = await call<Listing>("KV/list", { path, recursive: true, limit: KEYS_MAX });
    const own = await call<{ entry?: Entry }>("KV/get", { path, revision });
    return { revision, more, entries: [own, ...nodes].flatMap(({ entry }) => entry ?? []) };
  }, [path]);
  const { revision = "0", more = false, entries = [] } = value ?? {};
  const verb = isRename ? "Rename" : "Copy";
  const run = async (fields: FormData): Promise<void> => {
    const to = String(fields.get("to")).replace(/^(\/.*)\/$/s, "$1");
    if (`${to}/`.startsWith(`${path}/`)) throw new Error("The new path must be outside the original.");
    const exists = new Error(`${to} already exists, or has keys below it.`);
    const [source, target] = await configurationsOf([path, to]);
    const own = entries.find((entry) => entry.path === path);
    if (own !== undefined && (target !== "" || (isRename && source !== ""))) {
      if (isRename || entries.length > 1) {
        throw new Error(
          "The documents of a configuration are published one at a time. Copy the document, and then delete the original.",
        );
      }
      if (!(await save(to, own.value ?? "", undefined, `copied from ${path}`)).isSaved) throw exists;
    } else {
      const { succeeded, results = [] } = await call<{ succeeded?: boolean; results?: readonly Txn[] }>(
        "KV/txn",
        {
          compares: [{ path: to, recursive: true, version: "0" }],
          then: [{ txn: transfer(path, to, entries, revision, isRename) }],
        },
      );
      if (succeeded !== true) throw exists;
      if (results[0]?.txn?.succeeded !== true) {
        reload();
        throw new Error("The keys changed after the preview, so nothing was written. Review and try again.");
      }
    }
    location.hash = keyAddress(to);
    done();
  };
  return (
    <Confirm
      title={`${verb} ${visibleName(path)}`}
      action={verb}
      isReady={entries.length > 0 && !more}
      run={run}
      close={close}
    >
      <label>
        New path
        <input name="to" defaultValue={path} required spellcheck={false} />
      </label>
      {problem !== undefined && <p class="problem">{problem}</p>}
      {more ? (
        <p class="banner risky">
          These keys do not fit in one transaction. Use <code>quorate export</code> and{" "}
          <code>quorate import</code>.
        </p>
      ) : (
        <p>
          {value === undefined
            ? "Counting…"
            : `This ${verb.toLowerCase()} includes ${counted(entries.length, "key")}.`}
          {entries.some(({ leaseId }) => leaseId !== undefined) &&
            (isRename
              ? " Keys keep their leases, but their clients do not follow them: a holder loses its lock."
              : " The copies have no lease, and do not expire.")}
        </p>
      )}
    </Confirm>
  );
}

interface Txn {
  readonly txn?: { readonly succeeded?: boolean };
}

/**
 * Builds a transaction that writes the copies only if no source key was added, changed or deleted since
 * `revision`.
 */
function transfer(
  from: string,
  to: string,
  entries: readonly Entry[],
  revision: string,
  isRename: boolean,
): object {
  const pathOf = versionNumbering();
  return {
    compares: [
      {
        path: from,
        recursive: true,
        relation: "RELATION_LESS",
        createRevision: String(Number(revision) + 1),
      },
      ...entries.map(({ path, modRevision }) => ({ path, modRevision })),
    ],
    then: [
      ...entries.map((entry) => {
        const { value, leaseId } = entry;
        const path = entry.path === from ? from : pathOf(entry);
        if (path.startsWith("/") !== from.startsWith("/"))
          throw new Error(`${path} is not a path, and cannot be copied with its directory.`);
        return { put: { path: to + path.slice(from.length), value, ...(isRename && { leaseId }) } };
      }),
      ...(isRename ? [{ delete: { path: from, recursive: true } }] : []),
    ],
  };
}
