import type { JsonObject, JsonValue } from "@bufbuild/protobuf";
import { BYTE_KEYS } from "../../../operations/byte-keys.ts";
import { isOutcomeUnknown } from "../../../operations/errors.ts";
import { directoryKeyOf } from "../../../operations/path.ts";
import { type Key, subtreeEnd, subtreeStart } from "../../../state-machine/index.ts";

/** A key, or a key with its subtree. */
export interface WantedKeys {
  readonly key: Key;
  readonly recursive: boolean;
}

/** The keys from the first up to the second, which is "" for no bound. */
type Span = readonly [from: Key, end: Key];

/** A record's name for a key, a subtree or a range. */
type Target = Readonly<Record<"key", JsonValue> & Partial<Record<"recursive" | "end", JsonValue>>>;

/**
 * Returns the search result for a record whose call changed a wanted key, or may have. In place of the lists of
 * keys, which can be long, it has the one that matches.
 */
export function changeIn(record: JsonObject, wanted: WantedKeys): JsonObject | undefined {
  const wantedSpans = spansOf(wanted);
  const matching = targetsOf(record).filter((target) =>
    spansIn(target).some((span) => wantedSpans.some((each) => overlap(span, each))),
  );
  // A delete of more than the wanted keys may have found none of them.
  const within = matching.find((target) =>
    spansIn(target)
      .slice(0, 1)
      .some((span) => wantedSpans.some((each) => contains(each, span))),
  );
  const target = within ?? matching[0];
  if (target === undefined) return undefined;
  const { subjects, changed, ...call } = record;
  const isApplied = call.outcome === "ok" && (call.call !== "txn" || changed !== undefined);
  return { ...call, ...target, certain: isApplied && within !== undefined };
}

/** What a recorded call has changed or, if the record does not tell, what it may have changed. */
function targetsOf({ call, outcome, subjects, changed, recursive, end, deleted }: JsonObject): Target[] {
  if (call !== "put" && call !== "delete" && call !== "txn") return [];
  if (deleted === 0 || (outcome !== "ok" && !isOutcomeUnknown(String(outcome)))) return [];
  const listed = changed ?? subjects;
  const extent = { ...(recursive !== undefined && { recursive }), ...(end !== undefined && { end }) };
  return (Array.isArray(listed) ? listed : []).map((each) =>
    typeof each === "object" && each !== null && !Array.isArray(each)
      ? { key: null, ...each }
      : { key: each, ...extent },
  );
}

/** The first span has the key that the target names. */
function spansIn(target: Target): Span[] {
  const [key, end] = [keyIn(target.key), keyIn(target.end)];
  if (key === undefined) return [];
  return end === undefined ? spansOf({ key, recursive: target.recursive === true }) : [[key, end]];
}

function spansOf({ key, recursive }: WantedKeys): Span[] {
  const own: Span = [key, `${key}\0`];
  return recursive ? [own, [subtreeStart(key), subtreeEnd(key)]] : [own];
}

function overlap([from, end]: Span, [otherFrom, otherEnd]: Span): boolean {
  return (end === "" || otherFrom < end) && (otherEnd === "" || from < otherEnd);
}

function contains([from, end]: Span, [innerFrom, innerEnd]: Span): boolean {
  return from <= innerFrom && innerEnd !== "" && innerEnd <= end;
}

/** Undefined for what is not the name of a key. */
function keyIn(name: JsonValue | undefined): Key | undefined {
  if (typeof name !== "string") return undefined;
  try {
    return name === "" || name === BYTE_KEYS ? "" : directoryKeyOf(name);
  } catch {
    return undefined;
  }
}

/** The bytes that an `etcd:` name, UTF-8 or JSON may write differently. */
const escapable = /[^ -~]|["%\\]/;

/**
 * Returns a pattern that matches every line with a change at or below `key`, and every count of lost records.
 * Such a line has the key, a directory above it, or a range.
 */
export function linePatternOf(key: Key): RegExp {
  const longestPart = key.split(escapable).reduce((a, b) => (b.length > a.length ? b : a));
  const directories = Array.from(key.matchAll(/\//g), ({ index }) =>
    index === 0 ? BYTE_KEYS : key.slice(0, index).split(escapable).at(-1),
  );
  const texts = [longestPart, ...directories.map((name) => `${name}"`), '"end":', '"lost":'];
  return new RegExp(texts.map((text) => RegExp.escape(text)).join("|"));
}
