import { useMemo, useState } from "preact/hooks";
import type { FoundDeletions } from "#common/deletions";
import {
  type ChildrenResponse,
  type Entry,
  type MaybeStale,
  numberOf,
  type Rights,
  timeOf,
} from "../api/messages.ts";
import { call } from "../api/request.ts";
import { Alert } from "../parts/alert.tsx";
import { Choice } from "../parts/choice.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Icon } from "../parts/icon.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { bytes, count, moment } from "../parts/quantity.ts";
import { useFocusAfter } from "../parts/use-focus.ts";
import { visibleName } from "../parts/visible-name.ts";
import { CopyKeys } from "./copy-keys.tsx";
import { DeleteKeys } from "./delete-keys.tsx";
import { DeletedBelow } from "./deleted-below.tsx";
import { draftOf } from "./drafts.ts";
import { Editor } from "./editor.tsx";
import { ExportKeys } from "./export-keys.tsx";
import { History } from "./history.tsx";
import { ImportKeys } from "./import-keys.tsx";
import type { Restoration } from "./import-plan.ts";
import { BELOW_MAX, KeysBelow } from "./keys-below.tsx";
import { Sizes } from "./sizes.tsx";
import { SubtreeChanges } from "./subtree-changes.tsx";
import { RemainingTtl, SetTtl } from "./ttl.tsx";
import { useLive, useLiveScan } from "./use-live.ts";
import { bytesOf, textOf } from "./value.ts";
import { ValueView } from "./value-view.tsx";

/** The tabs of the key panel. */
export type KeyTab = "value" | "history" | "changes" | "sizes";

interface KeyPanelProps {
  readonly path: string;
  /** Read as of this revision; 0 for now. */
  readonly revision: number;
  readonly changed: () => void;
  /** The selected tab, which persists when another key is selected. */
  readonly tab: KeyTab;
  readonly choose: (tab: KeyTab) => void;
}

/** Shows one key: its value, metadata and actions. */
export function KeyPanel({ path, revision, changed, tab, choose }: KeyPanelProps) {
  const { value, problem, reload } = useLive(() => readKey(path, revision), [path, revision]);
  const [edited, setEdited] = useState<Entry | undefined>(() => draftOf(path)?.base);
  const [dialog, setDialog] = useState<"delete" | "copy" | "rename" | undefined>();
  const [expiring, setExpiring] = useState<Entry | undefined>();
  const [restored, setRestored] = useState<Restoration | undefined>();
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
  const exists = entry !== undefined || value?.isDirectory === true;
  const configuration = value?.rights.configuration ?? "";
  const close = (): void => setDialog(undefined);
  return (
    <article class="key" aria-label={path}>
      <header>
        <Breadcrumbs path={path} />
        <div class="actions">
          {mayWrite && entry !== undefined && !isEditing && textOf(content) !== undefined && (
            <button ref={editButton} key="edit" type="button" onClick={() => setEdited(entry)}>
              Edit
            </button>
          )}
          {!isEditing && exists && <ExportKeys paths={[path]} revision={revision} title="Export" />}
          {isPast && exists && value?.rights.write === true && (
            <button type="button" onClick={() => setRestored({ path, revision })}>
              Restore…
            </button>
          )}
          {mayWrite && exists && !isEditing && (
            <button type="button" onClick={() => setDialog("copy")}>
              Copy…
            </button>
          )}
          {mayDelete && exists && !isEditing && (
            <button type="button" onClick={() => setDialog("rename")}>
              Rename…
            </button>
          )}
          {mayWrite && entry !== undefined && configuration === "" && !isEditing && (
            <button type="button" onClick={() => setExpiring(entry)}>
              Set TTL…
            </button>
          )}
          {mayDelete && exists && !isEditing && (
            <button type="button" class="danger" onClick={() => setDialog("delete")}>
              Delete…
            </button>
          )}
        </div>
      </header>
      <Alert problem={problem} />
      {value?.stale === true && (
        <p class="banner risky">
          <strong>Possibly stale.</strong> This node has no quorum, and read the key from its local copy.
        </p>
      )}
      {isEditing ? (
        <Editor key={edited.path} entry={edited} configuration={configuration} done={done} />
      ) : (
        value !== undefined && (
          <About
            {...value}
            path={path}
            content={content}
            revision={revision}
            tab={tab}
            choose={choose}
            changed={done}
            restore={setRestored}
          />
        )
      )}
      {restored !== undefined && (
        <ImportKeys restoration={restored} made={done} close={() => setRestored(undefined)} />
      )}
      {dialog === "delete" && (
        <DeleteKeys path={path} configuration={configuration} deleted={done} close={close} />
      )}
      {(dialog === "copy" || dialog === "rename") && (
        <CopyKeys path={path} isRename={dialog === "rename"} done={done} close={close} />
      )}
      {expiring !== undefined && <SetTtl entry={expiring} done={done} close={() => setExpiring(undefined)} />}
    </article>
  );
}

interface Found extends MaybeStale {
  readonly entry: Entry | undefined;
  /** Whether the path has children. */
  readonly isDirectory: boolean;
  readonly below: ChildrenResponse;
  readonly rights: Rights;
}

interface AboutProps extends Found, Pick<KeyPanelProps, "path" | "revision" | "tab" | "choose" | "changed"> {
  readonly content: Uint8Array<ArrayBuffer>;
  readonly restore: (restoration: Restoration) => void;
}

function About(props: AboutProps) {
  const { path, entry, isDirectory, below, rights, content, revision, tab, choose, changed, restore } = props;
  const isPast = revision !== 0;
  const isMissing = entry === undefined && !isDirectory;
  const mayBeDeleted = isMissing && !isPast && path.startsWith("/");
  const { value: deletions, problem } = useLiveScan(
    async () => (mayBeDeleted ? await call<Partial<FoundDeletions>>("deletion", { path }) : {}),
    [path, mayBeDeleted],
  );
  const titles: Partial<Record<KeyTab, string>> = {
    ...(isMissing ? {} : { value: "Value" }),
    history: "History",
    ...(path.startsWith("/") && (isDirectory || entry === undefined) ? { changes: "Changes" } : {}),
    ...(isDirectory && !isPast ? { sizes: "Sizes" } : {}),
  };
  // What happened to a deleted directory is in its changes, since it never had a history of its own.
  const usual = !isMissing ? "value" : deletions?.latest === undefined ? "history" : "changes";
  const current = tab in titles ? tab : usual;
  const isDecided = tab in titles || !mayBeDeleted || deletions !== undefined || problem !== undefined;
  return (
    <>
      {entry !== undefined && <Facts entry={entry} size={content.length} isPast={isPast} />}
      {isMissing && (
        <p class="banner risky">
          {isPast ? "This key did not exist at that revision." : "This key does not exist."}
        </p>
      )}
      <DeletedBelow path={path} {...deletions} mayWrite={rights.write} restore={restore} />
      {Object.keys(titles).length > 1 && (
        <Choice label="Show" titles={titles} current={current} choose={choose} />
      )}
      {current === "value" && entry !== undefined && <ValueView content={content} />}
      {current === "value" && entry === undefined && <KeysBelow below={below} />}
      {current === "history" && isDecided && (
        <History
          key={revision}
          path={path}
          revision={revision}
          mayWrite={rights.write}
          changed={changed}
          showValue={() => choose("value")}
        />
      )}
      {current === "changes" && <SubtreeChanges key={revision} path={path} revision={revision} />}
      {current === "sizes" && <Sizes path={path} />}
    </>
  );
}

const NOTHING: ChildrenResponse = { nodes: [], more: false };

async function readKey(path: string, revision: number): Promise<Found> {
  const [{ entry, stale }, rights, below] = await Promise.all([
    call<{ entry?: Entry } & MaybeStale>("KV/get", { path, revision }),
    call<Rights>("rights", { path }),
    path.startsWith("/")
      ? // Some may read a key, and not list what is below it.
        call<ChildrenResponse>("KV/children", { path, revision, limit: BELOW_MAX }).catch(() => NOTHING)
      : NOTHING,
  ]);
  return { entry, rights, below, isDirectory: below.nodes.length > 0, ...(stale && { stale }) };
}

/** The breadcrumbs of a key. */
function Breadcrumbs({ path }: { readonly path: string }) {
  const names = path.startsWith("/") ? path.split("/").slice(1) : [];
  return (
    <h2 class="way">
      {names.length === 0 && <strong>{visibleName(path)}</strong>}
      {names.map((name, at) => {
        const part = `/${names.slice(0, at + 1).join("/")}`;
        return (
          <span key={part}>
            /
            {at === names.length - 1 ? (
              <strong>{visibleName(name)}</strong>
            ) : (
              <KeyLink path={part} name={name} />
            )}
          </span>
        );
      })}
      <CopyButton text={path} title="Copy path">
        <Icon name="copy" />
        <span class="unseen">Copy path</span>
      </CopyButton>
    </h2>
  );
}

function Facts({
  entry,
  size,
  isPast,
}: {
  readonly entry: Entry;
  readonly size: number;
  readonly isPast: boolean;
}) {
  const lease = entry.leaseId ?? "0";
  const timeMs = timeOf(entry);
  const facts = [
    ["Mod revision", count(numberOf(entry.modRevision))],
    ["Version", count(numberOf(entry.version))],
    ["Create revision", count(numberOf(entry.createRevision))],
    ["Size", bytes(size)],
    ...(timeMs === undefined ? [] : [["Modified", moment(timeMs)]]),
    ...(entry.user === undefined ? [] : [["Modified by", entry.user]]),
    ...(lease === "0" ? [] : [["Lease", lease]]),
  ];
  return (
    <dl class="facts">
      {facts.map(([name, fact]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{fact}</dd>
        </div>
      ))}
      {lease !== "0" && !isPast && (
        <div>
          <dt>Remaining TTL</dt>
          <dd>
            <RemainingTtl key={lease} leaseId={lease} />
          </dd>
        </div>
      )}
    </dl>
  );
}
