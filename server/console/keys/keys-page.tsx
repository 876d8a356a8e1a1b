import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { directoryOf } from "#common/key-paths";
import { wholeStore } from "#common/pathless-keys";
import { type ChildrenResponse, type Me, numberOf, type Status } from "../api/messages.ts";
import { call, messageOf } from "../api/request.ts";
import { keyAddress } from "../frame/route.ts";
import { Alert } from "../parts/alert.tsx";
import { ChangeButton } from "../parts/change-button.tsx";
import { Icon } from "../parts/icon.tsx";
import { KeyLink } from "../parts/key-link.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { useDrafts } from "./drafts.ts";
import { ExportKeys } from "./export-keys.tsx";
import { FoundKeys } from "./found-keys.tsx";
import { ImportKeys } from "./import-keys.tsx";
import { KeyPanel, type KeyTab } from "./key-panel.tsx";
import { NewKey } from "./new-key.tsx";
import { Sizes } from "./sizes.tsx";
import { SubtreeChanges } from "./subtree-changes.tsx";
import { TimeTravelBanner, TimeTravelField } from "./time-travel.tsx";
import { idOf, type Row, Tree } from "./tree.ts";
import { TreeView } from "./tree-view.tsx";
import { type ChangeCounts, StoreChanges } from "./use-live.ts";

/** Milliseconds between polls for changes. */
const LIVE_MS = 2_000;

interface KeysPageProps {
  /** The selected key; "" for none. */
  readonly path: string;
  /** The past revision that is shown; 0 for the present. */
  readonly revision: number;
  readonly me: Me;
}

const NOWHERE: readonly string[] = [];
/** The root of all keys, including etcd keys that are not paths. Only administrators may read it. */
const WHOLE_STORE: readonly string[] = [wholeStore];

/** The keys page: the key tree and the panel of the selected key. */
export function KeysPage({ path, revision, me }: KeysPageProps) {
  const { places = NOWHERE, singleKeys = NOWHERE, administrator = false } = me;
  const readable = administrator ? WHOLE_STORE : places;
  const [isLive, setLive] = useState(true);
  const [sought, setSought] = useState("");
  const [searches, setSearches] = useState(0);
  const [isMaking, setMaking] = useState(false);
  const [isImporting, setImporting] = useState(false);
  const [problem, setProblem] = useState<string | undefined>();
  const [changes, setChanges] = useState({ seen: 0, made: 0 });
  const [tab, setTab] = useState<KeyTab>("value");
  const drafts = useDrafts().filter((each) => each !== path);
  const [, draw] = useState(0);
  const seen = useRef<readonly Row[]>([]);
  const tree = useMemo(() => {
    const list = async (
      directory: string,
      after: string,
      limit: number,
    ): Promise<ChildrenResponse | undefined> => {
      try {
        const request = { path: directory, limit, revision };
        const response = await call<ChildrenResponse>(
          "KV/children",
          after === "" ? request : { ...request, after },
        );
        setProblem(undefined);
        return response;
      } catch (thrown) {
        setProblem(messageOf(thrown));
        return undefined;
      }
    };
    return new Tree(administrator ? [...places, wholeStore] : places, list, () => draw((drawn) => drawn + 1));
    // `me` is polled, so equal places arrive as a new array whenever anything else in it changes.
  }, [JSON.stringify(places), administrator, revision]);
  useEffect(() => {
    if (path.startsWith("/")) void tree.reveal(path);
  }, [tree, path]);

  // Poll the status to detect changes. A stream per tab would exhaust the browser's connection limit for the
  // host.
  const { value: status } = useLoaded(
    () => call<Status>("Cluster/status"),
    [isLive],
    isLive && revision === 0 ? LIVE_MS : undefined,
  );
  // Runs after every status response, in case the node was unavailable at first.
  useLayoutEffect(() => {
    for (const place of places) void tree.open(place);
    // Open the whole-store root only until it has a row, so that the user can collapse it afterwards.
    const isListed = tree.rows.some((row) => idOf(row) === wholeStore);
    if (administrator && !isListed) void tree.open(wholeStore);
  }, [tree, places, administrator, status]);
  const refresh = useCallback(
    (cause: keyof ChangeCounts) => {
      setChanges((before) => ({ ...before, [cause]: before[cause] + 1 }));
      void tree.refresh(seen.current);
    },
    [tree],
  );
  const changed = (): void => refresh("made");
  const known = useRef<string | undefined>(undefined);
  // Losing or regaining the leader changes no key, but decides whether reads are stale.
  const latest = status && `${status.revision ?? 0} ${status.leaderId ?? 0} ${status.unheard === true}`;
  useEffect(() => {
    if (latest === undefined || !isLive) return;
    if (known.current !== undefined && known.current !== latest) refresh("seen");
    known.current = latest;
  }, [latest, isLive, refresh]);

  const search = (event: SubmitEvent): void => {
    event.preventDefault();
    const text = String(new FormData(event.target as HTMLFormElement).get("text") ?? "").trim();
    setSought(text);
    setSearches(searches + 1);
  };
  // Sizes are known only for the present.
  const isRootTab = tab === "changes" || (tab === "sizes" && revision === 0);
  const rootTab = places.includes("/") && isRootTab ? tab : undefined;
  const page = (
    <div class={`keys${path === "" ? "" : " one"}`}>
      {revision !== 0 && <TimeTravelBanner path={path} revision={revision} />}
      <section class="list" aria-label="All keys">
        <header class="title">
          <h1>Keys</h1>
          <ChangeButton class="main" onClick={() => setMaking(true)} disabled={revision !== 0}>
            <Icon name="plus" />
            New key
          </ChangeButton>
        </header>
        <form class="search" onSubmit={search}>
          <Icon name="search" />
          <input
            type="search"
            name="text"
            aria-label="Search keys"
            placeholder="Search by substring or /prefix"
            spellcheck={false}
            onInput={(event) => event.currentTarget.value === "" && setSought("")}
          />
        </form>
        <Alert problem={problem} />
        {drafts.length > 0 && (
          <p class="banner risky" role="status">
            Unsaved changes:{" "}
            {drafts.map((each) => (
              <a key={each} href={keyAddress(each, 0)}>
                {each}
              </a>
            ))}
          </p>
        )}
        {places.length + singleKeys.length === 0 && (
          <p class="hint">You do not have permission to list any keys.</p>
        )}
        {singleKeys.map((key) => (
          <p key={key}>
            <KeyLink path={key} />
          </p>
        ))}
        {sought === "" ? (
          <TreeView
            tree={tree}
            selected={path}
            seen={(rows) => {
              seen.current = rows;
            }}
          />
        ) : (
          <FoundKeys
            key={`${searches} ${revision}`}
            text={sought}
            places={readable}
            singleKeys={singleKeys}
            revision={revision}
          />
        )}
        <footer class="strip">
          <label class="check">
            <input
              type="checkbox"
              checked={isLive && revision === 0}
              disabled={revision !== 0}
              onChange={(event) => setLive(event.currentTarget.checked)}
            />
            Live
          </label>
          <TimeTravelField path={path} revision={revision} latest={status && numberOf(status.revision)} />
        </footer>
      </section>
      {path === "" ? (
        <div class={rootTab === undefined ? "nothing" : "detail"}>
          {rootTab === "sizes" && <Sizes path="/" />}
          {rootTab === "changes" && <SubtreeChanges key={revision} path="/" revision={revision} />}
          {rootTab === undefined && <p>Select a key to see its value.</p>}
          <p class="actions">
            <ExportKeys paths={readable} revision={revision} title="Export all keys" />
            <ChangeButton onClick={() => setImporting(true)} disabled={revision !== 0}>
              Import keys…
            </ChangeButton>
            {tab !== "changes" && places.includes("/") && (
              <button type="button" onClick={() => setTab("changes")}>
                Changes
              </button>
            )}
            {tab !== "sizes" && revision === 0 && places.includes("/") && (
              <button type="button" onClick={() => setTab("sizes")}>
                Sizes
              </button>
            )}
          </p>
        </div>
      ) : (
        <div class="detail">
          <h1 class="unseen narrow">Keys</h1>
          <a class="back" href={keyAddress("")}>
            <Icon name="back" />
            All keys
          </a>
          <KeyPanel key={path} path={path} revision={revision} changed={changed} tab={tab} choose={setTab} />
        </div>
      )}
      {isImporting && <ImportKeys made={changed} close={() => setImporting(false)} />}
      {isMaking && (
        <NewKey directory={selectedDirectory(path, tree)} made={changed} close={() => setMaking(false)} />
      )}
    </div>
  );
  return <StoreChanges.Provider value={changes}>{page}</StoreChanges.Provider>;
}

/** The selected directory, or else the directory of the selected key. */
function selectedDirectory(path: string, tree: Tree): string {
  if (!path.startsWith("/")) return "/";
  if (tree.rows.some((row) => row.kind === "node" && row.node.path === path && row.node.isDirectory))
    return path;
  return directoryOf(path);
}
