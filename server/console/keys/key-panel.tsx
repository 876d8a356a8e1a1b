import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type ChildrenAnswer, type Entry, numberOf, type Rights } from "../api/messages.js";
import { ApiError, ask } from "../api/request.js";
import { addressOf } from "../frame/route.js";
import { Choice } from "../parts/choice.js";
import { Icon } from "../parts/icon.js";
import { bytes, count } from "../parts/quantity.js";
import { useFocusAfter } from "../parts/use-focus.js";
import { useLoaded } from "../parts/use-loaded.js";
import { DeleteKeys } from "./delete-keys.js";
import { DeletedBelow } from "./deleted-below.js";
import { draftOf } from "./drafts.js";
import { Editor } from "./editor.js";
import { ExportKeys } from "./export-keys.js";
import { History } from "./history.js";
import { type Deletion, ImportKeys } from "./import-keys.js";
import { BELOW_MAX, KeysBelow } from "./keys-below.js";
import { Sizes } from "./sizes.js";
import { bytesOf, textOf } from "./value.js";
import { ValueView } from "./value-view.js";

/** Milliseconds for which a key that was denied is not asked for again: each refusal is an audit record. */
const DENIED_MS = 60_000;

/** What can be looked at of a key. */
export type KeyTab = "value" | "history" | "sizes";

interface KeyPanelProps {
  readonly path: string;
  /** Read as of this revision; 0 for now. */
  readonly revision: number;
  /** Differs when something may have changed. */
  readonly version: number;
  readonly changed: () => void;
  /** Stays the same from key to key. */
  readonly tab: KeyTab;
  readonly choose: (tab: KeyTab) => void;
}

/** One key: its value, what is known of it, and what can be done with it. */
export function KeyPanel({ path, revision, version, changed, tab, choose }: KeyPanelProps) {
  const { value, problem, reload } = useLatest(path, revision, version);
  const [edited, setEdited] = useState<Entry | undefined>(() => draftOf(path)?.base);
  const [isDeleting, setDeleting] = useState(false);
  const [restored, setRestored] = useState<Deletion | undefined>();
  const entry = value?.entry;
  const isPast = revision !== 0;
  const mayWrite = !isPast && value?.rights.write === true;
  const mayDelete = !isPast && value?.rights.delete === true;
  const isEditing = edited !== undefined && !isPast;
  const done = (): void => {
    setEdited(undefined);
    reload();
    changed();
  };
  const content = useMemo(() => bytesOf(entry?.value), [entry?.value]);
  const editButton = useFocusAfter<HTMLButtonElement>(edited);
  const panel = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    // A draft that comes back with its key leaves the focus in the tree.
    if (document.activeElement === document.body) panel.current?.querySelector("textarea")?.focus();
  }, [edited]);
  return (
    <article ref={panel} class="key" aria-label={path}>
      <header>
        <Way path={path} />
        <div class="actions">
          {mayWrite && entry !== undefined && !isEditing && textOf(content) !== undefined && (
            <button ref={editButton} key="edit" type="button" onClick={() => setEdited(entry)}>
              Edit
            </button>
          )}
          {!isEditing && value !== undefined && (
            <ExportKeys paths={[path]} revision={revision} title="Export" />
          )}
          {mayDelete && !isEditing && (entry !== undefined || value?.isDirectory === true) && (
            <button type="button" class="danger" onClick={() => setDeleting(true)}>
              Delete…
            </button>
          )}
        </div>
      </header>
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      {isEditing ? (
        <Editor key={edited.path} entry={edited} done={done} />
      ) : (
        value !== undefined && (
          <About
            {...value}
            path={path}
            content={content}
            isPast={isPast}
            tab={tab}
            choose={choose}
            changed={done}
            restore={setRestored}
          />
        )
      )}
      {restored !== undefined && (
        <ImportKeys deletion={restored} made={done} close={() => setRestored(undefined)} />
      )}
      {isDeleting && <DeleteKeys path={path} deleted={done} close={() => setDeleting(false)} />}
    </article>
  );
}

interface Found {
  readonly entry: Entry | undefined;
  /** Whether there are keys below. */
  readonly isDirectory: boolean;
  readonly below: ChildrenAnswer;
  readonly rights: Rights;
}

interface AboutProps extends Found, Pick<KeyPanelProps, "path" | "tab" | "choose" | "changed"> {
  readonly content: Uint8Array<ArrayBuffer>;
  readonly isPast: boolean;
  readonly restore: (deletion: Deletion) => void;
}

function About(props: AboutProps) {
  const { path, entry, isDirectory, below, rights, content, isPast, tab, choose, changed, restore } = props;
  const titles: Partial<Record<KeyTab, string>> = {
    ...(entry !== undefined || isDirectory ? { value: "Value" } : {}),
    history: "History",
    ...(isDirectory && !isPast ? { sizes: "Sizes" } : {}),
  };
  const current = tab in titles ? tab : "value" in titles ? "value" : "history";
  return (
    <>
      {entry !== undefined && <Facts entry={entry} size={content.length} />}
      {entry === undefined && !isDirectory && (
        <p class="banner risky">{isPast ? "There was no key here then." : "There is no key here now."}</p>
      )}
      {entry === undefined && !isDirectory && !isPast && path.startsWith("/") && (
        <DeletedBelow path={path} mayWrite={rights.write} restore={restore} />
      )}
      {Object.keys(titles).length > 1 && (
        <Choice label="Show" titles={titles} current={current} choose={choose} />
      )}
      {current === "value" && entry !== undefined && <ValueView content={content} />}
      {current === "value" && entry === undefined && <KeysBelow below={below} />}
      {current === "history" && (
        <History path={path} entry={entry} mayWrite={rights.write} changed={changed} />
      )}
      {current === "sizes" && <Sizes path={path} />}
    </>
  );
}

const NOTHING: ChildrenAnswer = { nodes: [], more: false };

/** The key as it is now, which stays on the page while it is read again. */
function useLatest(path: string, revision: number, version: number) {
  const [kept, setKept] = useState<({ readonly revision: number } & Found) | undefined>();
  const denied = useRef<
    { readonly path: string; readonly untilMs: number; readonly error: ApiError } | undefined
  >(undefined);
  const loaded = useLoaded(async (): Promise<Found> => {
    if (denied.current?.path === path && performance.now() < denied.current.untilMs)
      throw denied.current.error;
    const [{ entry }, rights, below] = await Promise.all([
      ask<{ entry?: Entry }>("KV/get", { path, revision }).catch((error: unknown) => {
        if (error instanceof ApiError && error.code === "PERMISSION_DENIED") {
          denied.current = { path, untilMs: performance.now() + DENIED_MS, error };
        }
        throw error;
      }),
      ask<Rights>("rights", { path }),
      path.startsWith("/")
        ? // Some may read a key, and not list what is below it.
          ask<ChildrenAnswer>("KV/children", { path, revision, limit: BELOW_MAX }).catch(() => NOTHING)
        : NOTHING,
    ]);
    const found = { entry, rights, below, isDirectory: below.nodes.length > 0 };
    setKept({ revision, ...found });
    return found;
  }, [path, revision, version]);
  return { ...loaded, value: loaded.value ?? (kept?.revision === revision ? kept : undefined) };
}

/** The directories that lead to a key. */
function Way({ path }: { readonly path: string }) {
  const names = path.startsWith("/") ? path.split("/").slice(1) : [];
  return (
    <h2 class="way">
      {names.length === 0 && <strong>{path}</strong>}
      {names.map((name, at) => {
        const part = `/${names.slice(0, at + 1).join("/")}`;
        return (
          <span key={part}>
            /
            {at === names.length - 1 ? <strong>{name}</strong> : <a href={addressOf("keys", part)}>{name}</a>}
          </span>
        );
      })}
      <button
        type="button"
        class="quiet"
        title="Copy the path"
        onClick={() => void navigator.clipboard?.writeText(path)}
      >
        <Icon name="copy" />
        <span class="unseen">Copy the path</span>
      </button>
    </h2>
  );
}

function Facts({ entry, size }: { readonly entry: Entry; readonly size: number }) {
  const lease = entry.leaseId ?? "0";
  const facts = [
    ["Revision", count(numberOf(entry.modRevision))],
    ["Version", count(numberOf(entry.version))],
    ["Created at", count(numberOf(entry.createRevision))],
    ["Size", bytes(size)],
    ...(entry.user === undefined ? [] : [["Written by", entry.user]]),
    ...(lease === "0" ? [] : [["On lease", lease]]),
  ];
  return (
    <dl class="facts">
      {facts.map(([name, fact]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{fact}</dd>
        </div>
      ))}
    </dl>
  );
}
