import type { JsonObject } from "@bufbuild/protobuf";
import { searchAuditLog } from "../native/cluster/audit-search.ts";
import { objectIn, textIn } from "./json-request.ts";

/** Returns a page of this node's audit records, newest first, whose named fields contain the given texts. */
export async function auditRecords(
  log: string,
  { filter = {}, cursor = "" }: JsonObject,
): Promise<JsonObject> {
  const wanted = Object.entries(objectIn(filter)).map(
    ([field, text]) => [field, textIn(text, field).toLowerCase()] as const,
  );
  const { kept, records, next } = await searchAuditLog(log, textIn(cursor, "cursor"), (record) =>
    wanted.every(([field, part]) => holds(record[field], part)) ? record : undefined,
  );
  return { kept, records, ...(next !== "" && { next: { cursor: next } }) };
}

function holds(value: unknown, part: string): boolean {
  const text = typeof value === "string" ? value : JSON.stringify(value ?? "");
  return text.toLowerCase().includes(part);
}
