import { setImmediate } from "node:timers/promises";
import { create, type JsonObject } from "@bufbuild/protobuf";
import { QuotaSchema } from "#proto";
import { errorOf } from "../../operations/errors.ts";
import { directoryKeyOf, pathOf } from "../../operations/path.ts";
import { listRange } from "../../operations/ranges.ts";
import type { StateReader, StateView } from "../../operations/state-reader.ts";
import { type Key, valueLength } from "../../state-machine/index.ts";
import { toQuota } from "../native/space-service.ts";
import { messageJson, type Reader } from "./console-client.ts";
import { textIn } from "./json-request.ts";

/** Maximum children to report individually. The rest are combined. */
const PARTS_MAX = 200;
/** The keys that are measured in one iteration of the event loop. */
const STEP_KEYS = 2_000;

interface Part {
  isDirectory: boolean;
  keys: number;
  bytes: number;
}

/** The size of a subtree and of each of its largest children. `others` combines the remaining children. */
export async function sizes(
  request: JsonObject,
  reader: Pick<Reader, "stat">,
  state: Pick<StateReader, "afterApply">,
): Promise<JsonObject> {
  const path = textIn(request.path, "path") || "/";
  // This also checks that the user may list the whole subtree.
  const { keys, bytes, quota } = await reader.stat(path);
  const directory = directoryKeyOf(path);
  const measured = new Map<Key, Part>();
  let hasOthers = false;
  for (let after: Key | undefined = ""; after !== undefined;) {
    const from: Key = after;
    await setImmediate();
    after = await state.afterApply((view) => measureStep(view, directory, from, measured));
    // The last child may continue in the next step.
    const finished = [...measured].slice(0, after === undefined ? undefined : -1);
    for (const [child] of finished.sort(([, a], [, b]) => b.bytes - a.bytes).slice(PARTS_MAX)) {
      measured.delete(child);
      hasOthers = true;
    }
  }
  const parts = Array.from(measured, ([child, part]) => ({ path: pathOf(child), ...part }));
  const sum = (of: "keys" | "bytes"): number => parts.reduce((total, part) => total + part[of], 0);
  const others = { keys: Math.max(0, keys - sum("keys")), bytes: Math.max(0, bytes - sum("bytes")) };
  return {
    path,
    keys,
    bytes,
    parts,
    ...(hasOthers && { others }),
    ...(quota && { quota: messageJson(QuotaSchema, create(QuotaSchema, toQuota(quota))) }),
  };
}

/** Adds the next keys to their parts, of which the latest comes last. Returns where to continue, if anywhere. */
function measureStep(view: StateView, directory: Key, after: Key, parts: Map<Key, Part>): Key | undefined {
  const range = listRange({ directory, after, limit: STEP_KEYS, recursive: true });
  const page = view.read({ ...range, uncounted: true, defersValues: true });
  if (page.kind === "error") throw errorOf(page);
  for (const { key, entry } of page.entries) {
    const slash = key.indexOf("/", directory.length + 1);
    const child = slash < 0 ? key : key.slice(0, slash);
    const { keys = 0, bytes = 0 } = parts.get(child) ?? {};
    parts.delete(child);
    parts.set(child, {
      isDirectory: slash >= 0,
      keys: keys + 1,
      bytes: bytes + key.length + valueLength(entry),
    });
  }
  return page.more ? page.entries.at(-1)?.key : undefined;
}
