import { useState } from "preact/hooks";
import { withEndMarks } from "#common/backup/export-ends";
import { wholeStore } from "#common/pathless-keys";
import type { Entry, Status } from "../api/messages.ts";
import { call, messageOf } from "../api/request.ts";
import { Advice } from "../parts/advice.tsx";
import { announce } from "../parts/notice.tsx";
import { counted } from "../parts/quantity.ts";
import { lineOf } from "./exported-key.ts";

/** The number of keys per request, and the maximum size of an export in characters. */
const PAGE_KEYS = 250;
const FILE_CHARACTERS_MAX = 67_108_864;

/** Roots that are not keys themselves. */
const wholes: ReadonlySet<string> = new Set(["/", wholeStore]);

interface List {
  readonly nodes?: readonly { readonly path: string; readonly entry?: Entry }[];
  readonly more?: boolean;
}

/**
 * All keys at and below these paths, as of one revision, 0 for now. `onProgress` receives the number of keys read,
 * and `pathOf` gives the path to export for each key below them.
 */
export async function exported(
  paths: readonly string[],
  revision: number,
  onProgress: (keys: number) => void,
  pathOf = (entry: Entry): string => entry.path,
): Promise<readonly string[]> {
  const { historyId } = await call<Status>("Cluster/status");
  const lines: string[] = [];
  let characters = 0;
  const add = (entries: readonly Entry[]): void => {
    for (const entry of entries) {
      const line = lineOf(entry, historyId);
      characters += line.length;
      if (characters > FILE_CHARACTERS_MAX)
        throw new Error("The export is too large for the console. Use `quorate export`.");
      lines.push(line);
    }
  };
  let at = revision;
  for (const path of paths) {
    if (!wholes.has(path)) {
      const { entry, revision: current } = await call<{ entry?: Entry; revision?: string }>("KV/get", {
        path,
        revision: at,
      });
      at ||= Number(current ?? 0);
      if (entry !== undefined) add([entry]);
    }
    for (let after: string | undefined, more = true; more;) {
      const request = { path, recursive: true, limit: PAGE_KEYS, revision: at, after };
      const list: List & { readonly revision?: string } = await call("KV/list", request);
      at ||= Number(list.revision ?? 0);
      add((list.nodes ?? []).flatMap(({ entry }) => (entry ? { ...entry, path: pathOf(entry) } : [])));
      after = list.nodes?.at(-1)?.path;
      more = list.more === true;
      onProgress(lines.length);
    }
  }
  return lines.map((line, place) => withEndMarks(line, place === 0, place === lines.length - 1));
}

interface ExportKeysProps {
  readonly paths: readonly string[];
  readonly revision: number;
  readonly title: string;
}

/** Exports keys and their values to a file that `quorate import` can read. */
export function ExportKeys({ paths, revision, title }: ExportKeysProps) {
  const [read, setRead] = useState<number | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const run = async (): Promise<void> => {
    setRead(0);
    setProblem(undefined);
    try {
      const lines = await exported(paths, revision, setRead);
      if (lines.length === 0) throw new Error("There are no keys to export.");
      const [path = ""] = paths;
      const name = paths.length === 1 && !wholes.has(path) ? path.split("/").at(-1) : "keys";
      saveAs(`${name || "keys"}.jsonl`, new Blob([...lines], { type: "application/jsonl" }));
      announce(`Exported ${counted(lines.length, "key")}.`);
    } catch (thrown) {
      setProblem(messageOf(thrown));
    }
    setRead(undefined);
  };
  return (
    <>
      <button type="button" disabled={read !== undefined} onClick={run}>
        {read === undefined ? title : `${counted(read, "key")}…`}
      </button>
      {problem !== undefined && (
        <span class="problem" role="alert">
          <Advice text={problem} />
        </span>
      )}
    </>
  );
}

/** The time allowed for the browser to read the download, in milliseconds. */
const SAVED_MS = 60_000;

function saveAs(name: string, content: Blob): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), SAVED_MS);
}
