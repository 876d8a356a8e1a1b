import { type Entry, numberOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { bytes, count, counted } from "../parts/quantity.ts";
import { useLoaded } from "../parts/use-loaded.ts";
import { visibleName } from "../parts/visible-name.ts";
import { NoteField, noteIn } from "./note-field.tsx";
import { publish } from "./save.ts";

/** Maximum number of keys listed in the preview. */
const NAMED = 12;
/**
 * Maximum number of keys that a transaction can compare. The compare ensures that only previewed keys are
 * deleted.
 */
const COMPARED_KEYS_MAX = 250_000;

interface Stat {
  readonly revision?: string;
  readonly keys?: string;
  readonly bytes?: string;
}

interface DeleteKeysProps {
  readonly path: string;
  /** The path of the configuration if the key is one of its documents or its schema; otherwise "". */
  readonly configuration: string;
  readonly deleted: () => void;
  readonly close: () => void;
}

/** Previews a key with everything below it, and deletes them unless a key was added since. */
export function DeleteKeys({ path, configuration, deleted, close }: DeleteKeysProps) {
  const { value, problem, reload } = useLoaded(async () => {
    const stat = await call<Stat>("Space/stat", { path });
    const read = { path, revision: stat.revision, keysOnly: true };
    const [{ entry }, { nodes = [] }] = await Promise.all([
      call<{ entry?: Entry }>("KV/get", read),
      call<{ nodes?: readonly { readonly path: string }[] }>("KV/list", {
        ...read,
        recursive: true,
        limit: NAMED,
      }),
    ]);
    return { stat, entry, named: [...(entry === undefined ? [] : [entry]), ...nodes] };
  }, [path]);
  const keys = numberOf(value?.stat.keys);
  const revision = numberOf(value?.stat.revision);
  const isDocument = configuration !== "" && value?.entry !== undefined;
  const remove = async (note: string): Promise<boolean> => {
    if (isDocument) {
      if (keys > 1)
        throw new Error("This key is a document of a configuration. Delete the keys below it first.");
      return await publish(
        configuration,
        [{ path, value: undefined, modRevision: value.entry?.modRevision ?? "0" }],
        note,
      );
    }
    const { succeeded } = await call<{ succeeded?: boolean }>("KV/txn", {
      compares: [{ path, recursive: true, relation: "RELATION_LESS", createRevision: String(revision + 1) }],
      then: [{ delete: { path, recursive: true } }],
    });
    return succeeded === true;
  };
  const run = async (fields: FormData): Promise<void> => {
    if (await remove(noteIn(fields))) {
      announce(`Deleted ${counted(keys, "key")}.`);
      return deleted();
    }
    reload();
    throw new Error("The keys changed after the preview, so nothing was deleted. Review the updated list.");
  };
  const isTooMany = keys > COMPARED_KEYS_MAX;
  return (
    <Confirm
      title="Delete keys"
      action={value === undefined ? "Delete" : `Delete ${counted(keys, "key")}`}
      isDangerous
      isReady={keys > 0 && !isTooMany}
      run={run}
      close={close}
    >
      {problem !== undefined && <p class="problem">{problem}</p>}
      {value === undefined ? (
        <p>Counting…</p>
      ) : (
        <>
          <p>
            <code>{visibleName(path)}</code> and everything below it: <strong>{counted(keys, "key")}</strong>,{" "}
            {bytes(numberOf(value.stat.bytes))}, as of revision {count(revision)}. They are deleted
            atomically, and can be restored until their history is compacted. Locks and the keys of sessions
            cannot, nor can a key once its TTL or lease has ended. Messages can be restored only on the
            command line.
          </p>
          <ul class="paths">
            {value.named.map((node) => (
              <li key={node.path}>{visibleName(node.path)}</li>
            ))}
            {keys > value.named.length && <li>and {count(keys - value.named.length)} more</li>}
          </ul>
          {isTooMany && (
            <p class="banner risky">
              The console deletes up to {count(COMPARED_KEYS_MAX)} keys at a time. Use{" "}
              <code>quorate del --recursive</code>.
            </p>
          )}
          {isDocument && <NoteField />}
        </>
      )}
    </Confirm>
  );
}
