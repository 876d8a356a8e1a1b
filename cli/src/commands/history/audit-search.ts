import { count } from "#common/format";
import type { AuditedChange, Quorate } from "#sdk";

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
  /** The newest first. If the log has more than the query's limit, certain or not, so has this list. */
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
  let certain = 0;
  let cursor: string | undefined;
  let reached: string | undefined;
  for (;;) {
    const { kept, records, next, searchedTo } = await client.audit(path, { recursive, endpoint, cursor });
    for (const record of records.filter(({ time }) => Date.parse(time) > sinceMs)) {
      if ("lost" in record) gaps.push(`${count(record.lost, "record")} before ${record.time}`);
      else if (record.certain) {
        certain += 1;
        changes.push(record);
      } else if (changes.length - certain <= limit) changes.push(record);
    }
    reached = searchedTo ?? reached;
    const isEnough = certain > limit || (reached !== undefined && Date.parse(reached) <= sinceMs);
    if (isEnough || next === undefined)
      return { kept, changes, gaps, beginsAt: isEnough ? undefined : reached };
    if (reached !== undefined) progress(reached);
    cursor = next;
  }
}

/**
 * Returns the latest `limit` certain changes, and up to as many uncertain ones since the oldest of those. Both
 * lists have the oldest first.
 */
export function latestChanges(found: readonly AuditedChange[], limit: number): AuditedChange[] {
  const oldest = found.filter(({ certain }) => certain).at(-limit);
  const recent = found.slice(oldest === undefined ? 0 : found.indexOf(oldest));
  const uncertain = new Set(recent.filter(({ certain }) => !certain).slice(-limit));
  return recent.filter((change) => change.certain || uncertain.has(change));
}
