import { parseObject } from "#common/json";
import type { Entry } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { Difference } from "../keys/difference.tsx";
import { NoteField, noteIn } from "../keys/note-field.tsx";
import { save } from "../keys/save.ts";
import { bytesOf, fieldOf, jsonOf, textOf } from "../keys/value.ts";
import { Confirm } from "../parts/dialog.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { Waiting } from "../parts/waiting.tsx";
import { objectIn, parsed } from "./flags.ts";

const CHANGED = "The configuration changed after the preview, so nothing was published.";

/** Formats the documents as text for a diff, sorted by name. */
export function documentsText(documents: unknown): string {
  const sorted = Object.entries(objectIn(documents)).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify(Object.fromEntries(sorted), undefined, 2);
}

interface DialogProps {
  readonly done: () => void;
  readonly close: () => void;
}

interface RollBackProps extends DialogProps {
  readonly path: string;
  readonly revision: string;
  /** The documents of the version to restore, formatted by {@link documentsText}. */
  readonly text: string;
}

/** Republishes an earlier version, provided that the configuration has not changed since the preview. */
export function RollBack({ path, revision, text, done, close }: RollBackProps) {
  const present = useLoaded(async () => {
    const list = await call<{ revision?: string; nodes?: readonly { readonly entry?: Entry }[] }>("KV/list", {
      path,
    });
    const documents = (list.nodes ?? []).flatMap(({ entry }) => {
      const value = textOf(bytesOf(entry?.value)) ?? "";
      return entry === undefined ? [] : [[entry.path.split("/").at(-1), parsed(value) ?? value]];
    });
    return { ifRevision: list.revision, text: documentsText(Object.fromEntries(documents)) };
  }, [path]);
  const { value } = present;
  const run = async (fields: FormData): Promise<void> => {
    const request = { path, rollbackTo: revision, ifRevision: value?.ifRevision, note: noteIn(fields) };
    if ((await call<{ published: boolean }>("publish", request)).published) return done();
    present.reload();
    throw new Error(`${CHANGED} Review the updated diff.`);
  };
  return (
    <Confirm
      title={`Roll back ${path} to revision ${revision}`}
      result={`Rolled ${path} back to revision ${revision}.`}
      action="Roll back"
      isReady={value !== undefined}
      run={run}
      close={close}
    >
      {value === undefined ? <Waiting of={present} /> : <Difference before={value.text} after={text} />}
      <NoteField />
    </Confirm>
  );
}

/** A flag to enable or disable, and the document as it was when the dialog was opened. */
export interface FlagSwitch {
  readonly entry: Entry;
  readonly name: string;
  readonly enable: boolean;
}

/** Toggles one feature flag and publishes the updated document. */
export function SwitchFlag({ entry, name, enable, done, close }: FlagSwitch & DialogProps) {
  const before = textOf(bytesOf(entry.value)) ?? "";
  const document = parseObject(before);
  const flags = objectIn(document.flags);
  const flag = { ...objectIn(flags[name]), state: enable ? "ENABLED" : "DISABLED" };
  const after = JSON.stringify({ ...document, flags: { ...flags, [name]: flag } }, undefined, 2);
  const verb = enable ? "Enable" : "Disable";
  const run = async (fields: FormData): Promise<void> => {
    const note = noteIn(fields) || `${verb.toLowerCase()}d ${name}`;
    const { isSaved } = await save(entry.path, fieldOf(`${after}\n`), entry, note);
    done();
    if (!isSaved) throw new Error(`${CHANGED} Close this dialog and try again.`);
  };
  return (
    <Confirm title={`${verb} ${name}`} result={`${verb}d ${name}.`} action="Publish" run={run} close={close}>
      <Difference before={jsonOf(before) ?? before} after={after} />
      <NoteField />
    </Confirm>
  );
}
