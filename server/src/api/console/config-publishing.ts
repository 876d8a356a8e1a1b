import type { JsonObject, JsonValue } from "@bufbuild/protobuf";
import { parseJson } from "#common/json";
import { nameOf } from "#common/key-paths";
import {
  type Change,
  type ConfigTransaction,
  publication,
  rollbackChange,
  schemaChange,
  valuesAfter,
} from "#common/recipes/config-publication";
import { parseEdited } from "#common/recipes/config-rules";
import { readStoredState, type StoredState } from "#common/recipes/config-state";
import {
  type ConfigEntry,
  ConfigPaths,
  configBounds,
  documentNamePattern,
} from "#common/recipes/configurations";
import { KVService } from "#proto";
import { RequestError } from "../../operations/errors.ts";
import { checkConfig } from "./config-check.ts";
import { type Reader, valueText } from "./console-client.ts";
import { numberIn, objectIn, textIn } from "./json-request.ts";

/**
 * Maximum keys to read from a configuration's directory and from its versions: twice the permitted number.
 */
const KEYS_MAX = 2 * Math.max(configBounds.documentsMax, configBounds.versionsMax);
/** Maximum number of violations listed in an error message. */
const PROBLEMS_SHOWN = 5;

/** A key to write. */
interface Edit {
  readonly path: string;
  /** Undefined deletes the key. */
  readonly text: string | undefined;
  /** The key's mod revision as the user last saw it; 0 if the key did not exist. */
  readonly modRevision: number;
}

const CONFLICT = { published: false };

/**
 * Updates the configuration at `path`, following the same rules as the SDK. The request contains either
 * `edits` to documents or the schema, or a version in `rollbackTo` and the revision that the user saw in
 * `ifRevision`. After a conflicting change by another client, nothing is written and `published` is false.
 *
 * @throws RequestError if the result is not a valid configuration.
 */
export async function publishConfig(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const path = textIn(request.path, "path");
  const paths = new ConfigPaths(path);
  const entries = await readEntries(path, paths, reader);
  const stored = readStoredState(paths, entries);
  const edits = (Array.isArray(request.edits) ? request.edits : []).map(editIn);
  const revisionOf = (key: string): number => entries.find((entry) => entry.path === key)?.modRevision ?? 0;
  if (edits.some((edit) => revisionOf(edit.path) !== edit.modRevision)) return CONFLICT;
  const schemaEdit = edits.find((edit) => edit.path === paths.schema);
  let note = textIn(request.note, "note") || undefined;
  let change: Change = new Map(
    edits.filter((edit) => edit !== schemaEdit).map((edit) => documentIn(edit, paths)),
  );
  if (request.rollbackTo !== undefined) {
    if (stored.revision > numberIn(request.ifRevision, "ifRevision")) return CONFLICT;
    const revision = numberIn(request.rollbackTo, "rollbackTo");
    const version = [...stored.versions].find((each) => each.revision === revision);
    if (version === undefined) throw invalid(`version ${revision} of ${path} is no longer kept`);
    change = rollbackChange(stored, version.documents);
    note ??= `rolled back to revision ${revision}`;
  } else if (edits.length === 0) throw invalid("the request has no edits");

  const transactions: ConfigTransaction[] = [];
  if (schemaEdit !== undefined) {
    const schema = schemaEdit.text === undefined ? undefined : Object(parsed("the schema", schemaEdit.text));
    transactions.push(schemaChange(paths, stored, schema));
  }
  if (schemaEdit === undefined || change.size > 0) {
    const planned = publication(paths, stored, change, note);
    if ("tooLarge" in planned) throw new RequestError("TOO_LARGE", planned.tooLarge);
    transactions.push(planned);
  }
  await validate(stored, change, schemaEdit === undefined ? stored.schema?.text : schemaEdit.text);
  return { published: await commit(transactions, edits, reader) };
}

async function validate(stored: StoredState, change: Change, schema: string | undefined): Promise<void> {
  const documents = Object.fromEntries(valuesAfter(stored, change));
  const replacedFlags = change.get("flags") === undefined ? undefined : stored.documents.get("flags")?.value;
  const blocks = (name: string): boolean => !change.has(name) && !stored.textKeys.includes(name);
  const unreadable = change.size === 0 ? [] : stored.issues.filter(({ document }) => blocks(document));
  const problems = [
    ...unreadable.map(({ document }) => `${document} is not valid JSON: correct it first, or roll back`),
    ...(await checkConfig({ schema, documents, replacedFlags })),
  ];
  if (problems.length === 0) return;
  const more = problems.length > PROBLEMS_SHOWN ? `; and ${problems.length - PROBLEMS_SHOWN} more` : "";
  throw invalid(`the configuration would be invalid: ${problems.slice(0, PROBLEMS_SHOWN).join("; ")}${more}`);
}

/** Merges the transactions and commits them atomically. Edited keys store the user's text verbatim. */
async function commit(
  parts: readonly ConfigTransaction[],
  edits: readonly Edit[],
  reader: Reader,
): Promise<boolean> {
  const expected = new Map(parts.flatMap((part) => part.expected));
  const writes = new Map(parts.flatMap((part) => part.writes));
  for (const { path, text } of edits) writes.set(path, text);
  const { succeeded } = await reader.call(KVService.method.txn, {
    compares: [...expected].map(([path, revision]) => ({
      path,
      target: { case: "modRevision" as const, value: BigInt(revision) },
    })),
    then: [...writes].map(([path, text]) => ({
      operation:
        text === undefined
          ? { case: "delete" as const, value: { path } }
          : { case: "put" as const, value: { path, value: Buffer.from(text) } },
    })),
  });
  return succeeded;
}

/** Reads the documents, versions and schema at one revision. */
async function readEntries(path: string, paths: ConfigPaths, reader: Reader): Promise<ConfigEntry[]> {
  const entries: ConfigEntry[] = [];
  const add = (key: string, text: string, modRevision: number): void =>
    void entries.push({ path: key, modRevision, text: () => text, json: () => parseJson(text) });
  let revision = 0;
  for (const directory of [path, paths.versions]) {
    for (let after = "", listed = 0, more = true; more;) {
      const page = await reader.list(directory, { limit: KEYS_MAX, after, revision, uncounted: true });
      listed += page.nodes.length;
      if (page.more && listed >= KEYS_MAX) {
        throw new RequestError("TOO_LARGE", `${directory} has too many keys for a configuration`);
      }
      for (const { path: key, entry } of page.nodes) if (entry) add(key, valueText(entry), entry.modRevision);
      revision ||= page.revision;
      [after, more] = [page.nodes.at(-1)?.path ?? "", page.more];
    }
  }
  const schema = await reader.get(paths.schema, { revision });
  if (schema !== undefined) add(paths.schema, valueText(schema), schema.modRevision);
  return entries;
}

function editIn(given: JsonValue): Edit {
  const { path, text, modRevision } = objectIn(given);
  return {
    path: textIn(path, "path"),
    text: text === undefined ? undefined : textIn(text, "text"),
    modRevision: numberIn(modRevision, "modRevision"),
  };
}

function documentIn({ path, text }: Edit, paths: ConfigPaths): [name: string, value: unknown] {
  const name = nameOf(path);
  if (paths.document(name) !== path) throw invalid(`${path} is not in this configuration`);
  if (!documentNamePattern.test(name)) {
    throw invalid(
      `the name of a document has up to 64 letters, digits, "_" and "-": ${JSON.stringify(name)}`,
    );
  }
  return [name, text === undefined ? undefined : parsed(name, text)];
}

function parsed(what: string, text: string): unknown {
  if (text.length > configBounds.jsonLengthMax) {
    throw new RequestError("TOO_LARGE", `${what} has more than ${configBounds.jsonLengthMax} characters`);
  }
  const result = parseEdited(what, text);
  if ("problem" in result) throw invalid(result.problem);
  return result.value;
}

function invalid(message: string): RequestError {
  return new RequestError("INVALID_ARGUMENT", message);
}
