import { basename } from "node:path";
import type { Inspection, LogReport, SegmentReport } from "#server/repair";
import { count } from "../../output/quantity.ts";
import { type Column, fieldLines, tableLines } from "../../output/table.ts";

const memberColumns: readonly Column[] = [
  { heading: "MEMBER", align: "left" },
  { heading: "ID", align: "left", optional: true },
  { heading: "ROLE", align: "left" },
  { heading: "PEER ADDRESS", align: "left" },
];

const segmentColumns: readonly Column[] = [
  { heading: "LOG FILE", align: "left" },
  { heading: "BYTES", align: "right" },
  { heading: "ENTRIES", align: "right" },
  { heading: "CHECKSUMS", align: "left" },
];

/** Descriptions of the results of verifying a file's checksums. */
const conditions: Readonly<Record<SegmentReport["condition"], string>> = {
  sound: "match",
  damaged: "DAMAGED",
  missing: "MISSING",
  unread: "not read, because it follows the corruption",
  unused: "not in use",
};

/**
 * Formats the inspection of a data directory. It starts with the last log entry, which operators use to
 * choose a node to recover from, and ends with the verdict.
 */
export function inspectionText(inspection: Inspection, widthMax?: number): string {
  const { inUse, members, log, problems } = inspection;
  const parts = [fieldLines(fieldsOf(inspection))];
  if (members.length > 0) {
    const rows = members.map((member) => [member.name, member.memberId, member.role, member.peerAddress]);
    parts.push(`${tableLines(memberColumns, rows, widthMax).join("\n")}\n`);
  }
  if (log !== null) {
    const rows = log.segments.map(({ file, bytes, entries, condition }) => [
      ...[basename(file), String(bytes), String(entries)],
      conditions[condition],
    ]);
    parts.push(`${tableLines(segmentColumns, rows, widthMax).join("\n")}\n`);
  }
  const verdict = inUse
    ? ""
    : problems.length === 0
      ? "A node can start on it.\n"
      : "NO NODE CAN START ON IT:\n";
  parts.push(`${verdict}${problems.map((problem) => `${problem}\n`).join("")}`);
  return parts.join("\n");
}

function fieldsOf({ directory, identity, last, log, state, recovered }: Inspection): [string, string][] {
  const fields: [string, string][] = [["directory", directory]];
  if (last.index > 0) fields.push(["last entry", `term ${last.term}, index ${last.index}`]);
  if (identity !== null) {
    fields.push(
      ["member", `${identity.name} (${identity.memberId}), ${identity.standing}`],
      ["cluster", identity.clusterId],
    );
  }
  if (state !== null) fields.push(["history", state.history ?? "none"]);
  if (log !== null) fields.push(["term", termText(log)], ["log", logText(log)]);
  if (state !== null) {
    const { revision, appliedIndex, keys, leases, bytes } = state;
    fields.push([
      "state",
      `revision ${revision} at index ${appliedIndex}: ${count(keys, "key")}, ${count(leases, "lease")}, ${count(bytes, "byte")}`,
    ]);
  }
  if (log !== null && log.torn !== null) {
    const { file, offset, bytes } = log.torn;
    fields.push([
      "torn write",
      `${basename(file)} at offset ${offset}, ${count(bytes, "byte")}: never acknowledged`,
    ]);
  }
  if (recovered !== null) {
    const { time, member, last: before } = recovered;
    fields.push(["recovered", `${time}, from ${member} at term ${before.term}, index ${before.index}`]);
  }
  return fields;
}

function termText({ term, votedFor }: LogReport): string {
  return votedFor === null ? `${term}, no vote cast` : `${term}, voted for ${votedFor}`;
}

function logText({ firstIndex, lastIndex, bytes }: LogReport): string {
  if (firstIndex > lastIndex) return `no entries after index ${lastIndex}`;
  return `entries ${firstIndex} to ${lastIndex}, ${count(bytes, "byte")}`;
}
