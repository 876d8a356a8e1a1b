import { create, type JsonObject, type JsonValue } from "@bufbuild/protobuf";
import { type ClusterService, SearchAuditResponseSchema } from "@quorate/proto";
import { directoryKeyOf, keyOf } from "../../../operations/path.js";
import { type Key, subtreeEnd, subtreeStart } from "../../../state-machine/index.js";
import type { Method } from "../method.js";
import { searchAuditLog } from "./audit-search.js";

/** The keys from the first up to the second, which is "" for no bound. */
type Span = readonly [from: Key, end: Key];

/** Searches the audit log in the file `log` for the changes of a key or subtree. */
export function auditCall(log: string): Method<typeof ClusterService.method.searchAudit> {
  return async ({ request: { path, recursive, cursor } }) => {
    const wanted = spansOf(recursive ? directoryKeyOf(path) : keyOf(path), recursive);
    const page = await searchAuditLog(
      log,
      cursor,
      (record) =>
        // Records of lost records have no call. They tell the reader that the answer may be incomplete.
        record.call === undefined ||
        changedBy(record).some((span) => wanted.some((each) => overlap(span, each))),
    );
    return create(SearchAuditResponseSchema, {
      ...page,
      records: page.records.map((each) => JSON.stringify(each)),
    });
  };
}

/** The keys that a recorded call has changed, or has tried to change. */
function changedBy({ call, subjects, recursive, end, range }: JsonObject): Span[] {
  if (call !== "put" && call !== "delete" && call !== "txn") return [];
  const names = Array.isArray(subjects) ? subjects : [];
  const keys = names.flatMap((name) => keyIn(name) ?? []);
  const [from, to] = Array.isArray(range) ? range : [names[0], end];
  const [first, last] = [keyIn(from), keyIn(to)];
  const spans = keys.flatMap((key) => spansOf(key, recursive === true));
  return first === undefined || last === undefined ? spans : [...spans, [first, last]];
}

function spansOf(key: Key, isRecursive: boolean): Span[] {
  const own: Span = [key, `${key}\0`];
  return isRecursive ? [own, [subtreeStart(key), subtreeEnd(key)]] : [own];
}

function overlap([from, end]: Span, [otherFrom, otherEnd]: Span): boolean {
  return (end === "" || otherFrom < end) && (otherEnd === "" || from < otherEnd);
}

/** Undefined for what a rejected request gave in place of a path. */
function keyIn(name: JsonValue | undefined): Key | undefined {
  if (typeof name !== "string") return undefined;
  try {
    return name === "" || name === "etcd:" ? "" : directoryKeyOf(name);
  } catch {
    return undefined;
  }
}
