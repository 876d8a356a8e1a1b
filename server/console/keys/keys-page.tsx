import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type ChildrenAnswer, type Me, numberOf, type Status } from "../api/messages.js";
import { ask, messageOf } from "../api/request.js";
import { addressOf } from "../frame/route.js";
import { ChangeButton } from "../parts/change-button.js";
import { Icon } from "../parts/icon.js";
import { count } from "../parts/quantity.js";
import { useLoaded } from "../parts/use-loaded.js";
import { useDrafts } from "./drafts.js";
import { ExportKeys, wholeStore } from "./export-keys.js";
import { FoundKeys } from "./found-keys.js";
import { ImportKeys } from "./import-keys.js";
import { KeyPanel, type KeyTab } from "./key-panel.js";
import { NewKey } from "./new-key.js";
import { Sizes } from "./sizes.js";
import { type Row, Tree } from "./tree.js";
import { TreeView } from "./tree-view.js";

/** Milliseconds between looks for changes. */
const LIVE_MS = 2_000;

interface KeysPageProps {
  /** The key that is looked at; "" for none. */
  readonly path: string;
  readonly me: Me;
}

const NOWHERE: readonly string[] = [];
/**
 * Stands for all keys, those of etcd's clients among them, which need not be paths. Only administrators may
 * read all.
 */
const WHOLE_STORE: readonly string[] = [wholeStore];

/** All keys as a tree, and one of them. */
export function KeysPage({ path, me }: KeysPageProps) {
  const { places = NOWHERE, singleKeys = NOWHERE, administrator = false } = me;
  const readable = administrator ? WHOLE_STORE : places;
  const [revision, setRevision] = useState(0);
  const [isLive, setLive] = useState(true);
  const [sought, setSought] = useState("");
  const [isMaking, setMaking] = useState(false);
  const [isImporting, setImporting] = useState(false);
  const [problem, setProblem] = useState<string | undefined>();
  const [version, setVersion] = useState(0);
  const [tab, setTab] = useState<KeyTab>("value");
  const drafts = useDrafts().filter((each) => each !== path);
  const [, draw] = useState(0);
  const seen = useRef<readonly Row[]>([]);
  const tree = useMemo(() => {
    const list = async (
      directory: string,
      after: string,
      limit: number,
    ): Promise<ChildrenAnswer | undefined> => {
      try {
        const request = { path: directory, limit, revision };
        const answer = await ask<ChildrenAnswer>(
          "KV/children",
          after === "" ? request : { ...request, after },
        );
        setProblem(undefined);
        return answer;
      } catch (thrown) {
        setProblem(messageOf(thrown));
        return undefined;
      }
    };
    return new Tree(places, list, () => draw((drawn) => drawn + 1));
  }, [places, revision]);
  useEffect(() => {
    if (path.startsWith("/")) void tree.reveal(path);
  }, [tree, path]);

  // One small question tells whether anything changed: a stream for each tab would use up what a browser has
  // for one host.
  const { value: status } = useLoaded(
    () => ask<Status>("Cluster/status"),
    [isLive],
    isLive && revision === 0 ? LIVE_MS : undefined,
  );
  // Each time that the node answers: one that did not at first may do so by now.
  useLayoutEffect(() => {
    for (const place of places) void tree.open(place);
  }, [tree, places, status]);
  const changed = useCallback(() => {
    setVersion((before) => before + 1);
    void tree.refresh(seen.current);
  }, [tree]);
  const known = useRef<string | undefined>(undefined);
  // A new store is at revision 0, which is left out of the answer.
  const latest = status === undefined ? undefined : (status.revision ?? "0");
  useEffect(() => {
    if (latest === undefined || !isLive) return;
    if (known.current !== undefined && known.current !== latest) changed();
    known.current = latest;
  }, [latest, isLive, changed]);

  const search = (event: SubmitEvent): void => {
    event.preventDefault();
    const text = String(new FormData(event.target as HTMLFormElement).get("text") ?? "").trim();
    setSought(text);
  };
  const travel = (event: Event): void => {
    const wanted = Number((event.target as HTMLInputElement).value);
    setRevision(Number.isSafeInteger(wanted) && wanted > 0 ? wanted : 0);
  };
  return (
    <div class={`keys${path === "" ? "" : " one"}`}>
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
            placeholder="Part of a path, or /its/beginning"
            spellcheck={false}
            onInput={(event) => event.currentTarget.value === "" && setSought("")}
          />
        </form>
        {problem !== undefined && (
          <p class="problem" role="alert">
            {problem}
          </p>
        )}
        {drafts.length > 0 && (
          <p class="banner risky" role="status">
            Not saved yet:{" "}
            {drafts.map((each) => (
              <a key={each} href={addressOf("keys", each)}>
                {each}
              </a>
            ))}
          </p>
        )}
        {places.length + singleKeys.length === 0 && <p class="hint">Your roles let you see no keys.</p>}
        {singleKeys.map((key) => (
          <p key={key}>
            <a href={addressOf("keys", key)}>{key}</a>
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
          <FoundKeys key={`${sought} ${revision}`} text={sought} places={readable} revision={revision} />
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
          <label class="travel">
            As of revision
            <input
              type="number"
              min="1"
              placeholder={status === undefined ? "now" : `now, ${count(numberOf(status.revision))}`}
              onChange={travel}
            />
          </label>
        </footer>
      </section>
      {path === "" ? (
        <div class={tab === "sizes" ? "detail" : "nothing"}>
          {tab === "sizes" && places.includes("/") ? (
            <Sizes path="/" />
          ) : (
            <p>Choose a key to see its value.</p>
          )}
          <p class="actions">
            <ExportKeys paths={readable} revision={revision} title="Export all keys" />
            <ChangeButton onClick={() => setImporting(true)} disabled={revision !== 0}>
              Import keys…
            </ChangeButton>
            {tab !== "sizes" && places.includes("/") && (
              <button type="button" onClick={() => setTab("sizes")}>
                Sizes
              </button>
            )}
          </p>
        </div>
      ) : (
        <div class="detail">
          <h1 class="unseen narrow">Keys</h1>
          <a class="back" href={addressOf("keys")}>
            <Icon name="back" />
            All keys
          </a>
          <KeyPanel
            key={path}
            path={path}
            revision={revision}
            version={version}
            changed={changed}
            tab={tab}
            choose={setTab}
          />
        </div>
      )}
      {isImporting && <ImportKeys made={changed} close={() => setImporting(false)} />}
      {isMaking && <NewKey directory={directoryOf(path)} made={changed} close={() => setMaking(false)} />}
    </div>
  );
}

function directoryOf(path: string): string {
  if (!path.startsWith("/")) return "/";
  return path.slice(0, path.lastIndexOf("/")) || "/";
}
