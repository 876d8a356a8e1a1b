import { KEY_TTL_MS_MAX } from "#common/key-ttl";
import type { TxnCompare, TxnOp } from "#sdk";
import { parseDurationMs } from "../../arguments/duration.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The most keys that a node lists in one response. */
const LISTED_KEYS_MAX = 10_000;

/** A transaction in its text form, one clause per line. */
export interface Clauses {
  readonly if: readonly string[];
  readonly then: readonly string[];
  readonly else: readonly string[];
}

/**
 * Parses a transaction file. Each line starts with `if`, `then`, `else`, or `#` for a comment.
 *
 * @throws CommandFailure (usage) that names the invalid line.
 */
export function clausesOf(text: string): Clauses {
  const clauses = { if: [] as string[], then: [] as string[], else: [] as string[] };
  for (const [at, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue;
    const [, word, clause] = /^\s*(if|then|else)\s+(.*)$/.exec(line) ?? [];
    if (clause === undefined || (word !== "if" && word !== "then" && word !== "else")) {
      throw new CommandFailure(
        exitCode.usage,
        `txn: line ${at + 1} does not start with if, then or else: ${line}`,
      );
    }
    // Trailing whitespace is invisible, so it is dropped. To keep it, write the value as a JSON string.
    clauses[word].push(clause.replace(/^(\S+\s+\S+\s+\S.*?)\s+$/, "$1"));
  }
  return clauses;
}

type Sdk = Pick<typeof import("#sdk"), "compare" | "op">;

const attributes = {
  version: "version",
  "mod-revision": "modRevision",
  "create-revision": "createRevision",
  lease: "lease",
} as const;
const relations = { "=": "equals", "!=": "notEquals", "<": "lessThan", ">": "greaterThan" } as const;

/**
 * Parses a condition: `/a exists`, `/a missing`, `/a = text` or `/a mod-revision > 42`.
 *
 * @throws CommandFailure (usage) when it is invalid.
 */
export function compareOf(clause: string, { compare }: Sdk): TxnCompare {
  const [, path = "", rest = ""] = /^\s*(\/\S*)\s+(.*)$/.exec(clause) ?? [];
  if (rest.trim() === "exists") return compare.exists(path);
  if (rest.trim() === "missing") return compare.missing(path);
  const [, attribute, relation, operand = ""] =
    /^(?:(version|mod-revision|create-revision|lease)\s*)?(!=|=|<|>)(?!=)[ \u00a0]?(.*)$/.exec(rest) ?? [];
  if (!isKeyOf(relations, relation)) {
    throw badClause(clause, "/key = text, /key exists, /key missing or /key mod-revision = 42");
  }
  if (!isKeyOf(attributes, attribute))
    return compare.value(path)[relations[relation]](textOf(operand, clause));
  if (!/^\d+$/.test(operand.trim())) throw badClause(clause, `/key ${attribute} ${relation} 42`);
  return compare[attributes[attribute]](path)[relations[relation]](Number(operand));
}

/**
 * Parses an operation: `put /a text`, `put --ttl 5m /a text`, `get /a`, `list /a`, `delete /a` or `delete /a recursive`.
 *
 * @throws CommandFailure (usage) when it is invalid.
 */
export function operationOf(clause: string, { op }: Sdk): TxnOp {
  const [, verb, ttl, path = "", rest] =
    /^\s*(put|get|list|delete|del)\s+(?:(?<=put\s+)--ttl[\s=]+(\S+)\s+)?(\/\S*)(?:[ \t\u00a0](.*))?$/.exec(
      clause,
    ) ?? [];
  const more = rest?.trim() ?? "";
  if (verb === "put" && rest !== undefined) {
    const expiry = ttl === undefined ? {} : { ttlMs: parseDurationMs("ttl", ttl, KEY_TTL_MS_MAX) };
    return op.put(path, textOf(rest, clause), expiry);
  }
  if (verb === "get" && more === "") return op.get(path);
  if (verb === "list" && more === "") return op.list(path, { limit: LISTED_KEYS_MAX });
  if ((verb === "delete" || verb === "del") && (more === "" || more === "recursive")) {
    return op.delete(path, { recursive: more === "recursive" });
  }
  throw badClause(clause, "put /key text, get /key, list /path, delete /key or delete /path recursive");
}

/**
 * Parses the rest of a line as a value. If it starts with a quote, it is parsed as a JSON string, which
 * allows multi-line values.
 */
function textOf(text: string, clause: string): string {
  if (!text.startsWith('"')) return text;
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "string") return value;
  } catch {
    // Invalid JSON is reported below.
  }
  throw badClause(clause, 'a JSON string after the quote, as "two\\nlines"');
}

function badClause(clause: string, right: string): CommandFailure {
  return new CommandFailure(exitCode.usage, `txn: cannot parse "${clause.trim()}"; write ${right}`);
}

function isKeyOf<T extends object>(map: T, key: string | undefined): key is Extract<keyof T, string> {
  return key !== undefined && Object.hasOwn(map, key);
}
