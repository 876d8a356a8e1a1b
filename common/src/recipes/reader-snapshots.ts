import { parseObject } from "../json.ts";

/** The state of a configuration or a service, as an application saves it. */
export interface ReaderSnapshot {
  readonly path: string;
  readonly history: string | undefined;
  /** The history ID from which a configuration's reader has moved to `history`. */
  readonly formerHistory?: string | undefined;
  readonly revision: number;
  /** The documents by name, or the instances by ID. */
  readonly values: ReadonlyMap<string, unknown>;
}

/** Serializes a snapshot. */
export function snapshotText({ path, history, formerHistory, revision, values }: ReaderSnapshot): string {
  return JSON.stringify({
    format: 1,
    path,
    history,
    formerHistory,
    revision,
    values: Object.fromEntries(values),
  });
}

/** Parses a snapshot. Returns undefined for any other text. */
export function parseSnapshot(text: string): ReaderSnapshot | undefined {
  const { format, path, history, formerHistory: former, revision, values } = parseObject(text);
  if (format !== 1 || typeof path !== "string" || typeof revision !== "number" || !values) return undefined;
  if (history !== undefined && typeof history !== "string") return undefined;
  const formerHistory = typeof former === "string" ? former : undefined;
  return { path, history, formerHistory, revision, values: new Map(Object.entries(values)) };
}
