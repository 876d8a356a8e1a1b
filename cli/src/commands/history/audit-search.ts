import { count } from "@quorate/common/format";
import type { AuditedChange, Quorate } from "@quorate/sdk";

/** Which changes to look for. */
export interface AuditQuery {
  readonly path: string;
  readonly recursive: boolean;
  /** Milliseconds since 1970. */
  readonly sinceMs: number;
  readonly limit: number;
}

/** What one node's audit log has on a query. */
export interface NodeAudit {
  readonly kept: boolean;
  /** The newest first, up to the query's limit and one more. */
  readonly changes: readonly AuditedChange[];
  /** The time of the log's oldest record, if the search got there. */
  readonly beginsAt: string | undefined;
  /** Descriptions of the records that the node has lost. */
  readonly gaps: readonly string[];
}

/** Searches the audit log of the node at `endpoint`. Calls `progress` with the time that it has reached. */
export async function searchNode(
  client: Quorate,
  endpoint: string,
  { path, recursive, sinceMs, limit }: AuditQuery,
  progress: (time: string) => void,
): Promise<NodeAudit> {
  const changes: AuditedChange[] = [];
  const gaps: string[] = [];
  let cursor: string | undefined;
  let reached: string | undefined;
  for (;;) {
    const { kept, records, next, searchedTo } = await client.audit(path, { recursive, endpoint, cursor });
    for (const record of records.filter(({ time }) => Date.parse(time) > sinceMs)) {
      if ("lost" in record) gaps.push(`${count(record.lost, "record")} before ${record.time}`);
      else changes.push(record);
    }
    reached = searchedTo ?? reached;
    const isEnough = changes.length > limit || (reached !== undefined && Date.parse(reached) <= sinceMs);
    if (isEnough || next === undefined)
      return { kept, changes, gaps, beginsAt: isEnough ? undefined : reached };
    if (reached !== undefined) progress(reached);
    cursor = next;
  }
}
