import type { AuditedChange, Quorate } from "#sdk";
import { withoutSlash } from "../../arguments/option.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type ReachedMember, reachMembers } from "../../cluster/member-endpoints.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { valueLine } from "../../output/entry.ts";
import { tableLines } from "../../output/table.ts";
import { type AuditQuery, latestChanges, type NodeAudit, searchNode } from "./audit-search.ts";
import { RECURSIVE_HINT } from "./change-log.ts";
import { sinceMsOf, sinceOption } from "./since-option.ts";

const LIMIT_USUAL = 20;
/** Milliseconds between two reports of a long search's progress. */
const PROGRESS_MS = 3_000;

const columns = ["TIME", "USER", "APPLICATION", "FROM", "CALL", "RESULT", "KEYS"].map(
  (heading) => ({ heading, align: "left" }) as const,
);

type Searched = { readonly name: string } & (NodeAudit | { readonly problem: string });

/** `quorate audit PATH`: prints who changed a key and when, from the audit logs of all nodes. */
export const audit = defineCommand({
  name: "audit",
  summary: "Show who changed a key and when, from the nodes' audit logs; exits 1 if there is no record",
  details:
    "Prints the latest changes, oldest first, also after their history was compacted. Calls that changed nothing are left out. Deletes of a subtree or range around the key, and calls with an unknown outcome, are shown too, and have a --limit of their own. The logs have no values, and no record of keys that ended with their lease. With authentication on, this requires an administrator. Exits with 3 if a node does not respond.",
  positionals: {
    path: { describe: "An absolute path", required: true, completes: "key", directory: true },
  },
  options: {
    recursive: { type: "boolean", short: "r", describe: "Include changes to keys below the path" },
    ...sinceOption,
    limit: {
      type: "string",
      short: "n",
      value: "COUNT",
      describe: `Maximum number of changes to show (default: ${LIMIT_USUAL})`,
    },
  },
  examples: [
    ["quorate audit /app/db", "Find out who changed the key, and when"],
    ["quorate audit /app --recursive --since 2d", "Show the latest changes below /app, of the last two days"],
  ],
  async run(argv, context) {
    const { terminal, output } = context;
    const path = withoutSlash(argv.path);
    const limit = wholeNumber("limit", argv.limit, 1) ?? LIMIT_USUAL;
    const query = {
      path,
      recursive: argv.recursive || path === "/",
      sinceMs: sinceMsOf(argv.since) ?? 0,
      limit,
    };
    const nodes = await withClient(context, { session: "none" }, async (client) => {
      const members = await reachMembers(client, await client.members(), context.options.endpoints);
      return await Promise.all(members.map((member) => search(client, member, query, context)));
    });
    const found = nodes
      .flatMap((node) => ("changes" in node ? node.changes.toReversed() : []))
      .sort((a, b) => a.time.localeCompare(b.time));
    const changes = latestChanges(found, limit);
    const lines = changes.length === 0 ? [] : tableLines(columns, changes.map(cellsOf));
    output.document({ changes }, () => lines.map((line) => `${line}\n`).join(""), changes);
    const notes =
      found.length > changes.length
        ? ["there are earlier changes: raise --limit to see them"]
        : beginning(nodes);
    for (const note of [...notes, ...nodes.flatMap(gapsOf)]) terminal.error(`quorate: ${note}`);
    const problems = nodes.flatMap((node) => ("problem" in node ? [`${node.name}: ${node.problem}`] : []));
    if (problems.length > 0) {
      throw new CommandFailure(
        exitCode.unavailable,
        `the changes that some nodes received are missing: ${problems.join("; ")}`,
      );
    }
    if (changes.length > 0) return;
    const hint = query.recursive ? "" : RECURSIVE_HINT;
    throw new CommandFailure(exitCode.failed, `${path}: no change is recorded${hint}`);
  },
});

async function search(
  client: Quorate,
  member: ReachedMember,
  query: AuditQuery,
  { terminal }: CommandContext,
): Promise<Searched> {
  if ("problem" in member) return member;
  const { name, endpoint } = member;
  let reportedAtMs = performance.now();
  const progress = (time: string): void => {
    if (!terminal.interactive || performance.now() - reportedAtMs < PROGRESS_MS) return;
    reportedAtMs = performance.now();
    terminal.error(`quorate: searched ${name} back to ${time}; --since ends the search sooner`);
  };
  try {
    return { name, ...(await searchNode(client, endpoint, query, progress)) };
  } catch (error) {
    if (hasCode(error, "UNAVAILABLE") || hasCode(error, "DEADLINE_EXCEEDED"))
      return { name, problem: error.message };
    throw error;
  }
}

/** Says how far back the logs reach, if the search has come to the start of any. */
function beginning(nodes: readonly Searched[]): string[] {
  const starts = nodes.flatMap((node) =>
    "beginsAt" in node && node.beginsAt !== undefined ? [`${node.beginsAt} on ${node.name}`] : [],
  );
  return starts.length === 0 ? [] : [`the audit log begins at ${starts.join(", ")}`];
}

function gapsOf(node: Searched): string[] {
  if ("problem" in node) return [];
  if (!node.kept)
    return [`${node.name} has no audit file, so its changes are missing: set its option audit-log`];
  return node.gaps.map((gap) => `${node.name} could not write ${gap}`);
}

function cellsOf(change: AuditedChange): string[] {
  const { time, user, application = "-", address, call } = change;
  const cells = [time, user || "-", application, address, call, resultOf(change), keysOf(change)];
  return cells.map((cell) => valueLine(Buffer.from(cell)));
}

function resultOf({ outcome, revision, certain, recursive, end }: AuditedChange): string {
  if (outcome !== "ok") return `perhaps applied: ${outcome}`;
  // The keys of a delete show how far it reached.
  return certain || recursive || end !== undefined ? `revision ${revision}` : `perhaps revision ${revision}`;
}

function keysOf({ key, recursive, end }: AuditedChange): string {
  if (recursive) return `${key} and below`;
  return end === undefined ? key : `${key} up to ${end || "the end"}`;
}
