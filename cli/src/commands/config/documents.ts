import { readStoredState } from "#common/recipes/config-state";
import { ConfigPaths } from "#common/recipes/configurations";
import { snapshotText } from "#common/recipes/reader-snapshots";
import type { Config, ConfigVersion, Quorate, Schemas } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { isJsonPair, misreadJson, nonFinite } from "../../files/near-json.ts";
import type { Terminal } from "../../terminal.ts";
import { listEntries } from "../keys/listing.ts";

/** The positional argument that names a configuration. */
export const configPathArgument = {
  describe: "The configuration, an absolute path",
  required: true,
  completes: "key",
  directory: true,
} as const;

/** How long opening an invalid configuration waits for a node: as long as without a fallback. */
const REOPEN_TIMEOUT_MS = 30_000;

/** The command line accepts any JSON document. */
const anyDocument: Schemas[string] = {
  "~standard": { version: 1, vendor: "quorate", validate: (value) => ({ value }) },
};

/** A configuration that accepts any JSON document. */
export type AnyConfig = Config<Record<string, typeof anyDocument>>;

/**
 * Opens a configuration that includes all existing documents, plus those with the given names. A publisher
 * passes its `terminal`: keys of plain text are then left out, and reported there. Other commands fail on
 * such a key, because it may be a mistyped document, which must not vanish from their output.
 */
export async function openConfig(
  client: Quorate,
  path: string,
  names: readonly string[] = [],
  terminal?: Terminal,
): Promise<AnyConfig> {
  const paths = new ConfigPaths(path);
  // The list comes first because it fails within `--timeout`, whereas a cache waits for an outage to end.
  const entries = await listEntries(client, path, { keysOnly: true });
  const present = entries.flatMap((entry) => paths.documentAt(entry.path) ?? []);
  // Unlike a list of values, a cache needs no other permission than the configuration itself.
  const cache = terminal && (await client.cache(path));
  const { textKeys } = readStoredState(paths, cache?.entries() ?? []);
  await cache?.close();
  const ignored = textKeys.filter((name) => !names.includes(name));
  const effects = "`config get` and `config watch` reject it, and `config rollback` deletes it";
  for (const name of ignored)
    terminal?.error(`quorate: ${path}: ${name} is not JSON, and is ignored here; ${effects}`);
  const wanted = [...present.filter((name) => !ignored.includes(name)), ...names];
  // The SDK requires at least one document name. A placeholder that does not exist is omitted from results.
  if (wanted.length === 0) wanted.push("document");
  const schemas = Object.fromEntries(wanted.map((name) => [name, anyDocument]));
  const config = await client.config(path, schemas).catch((error: unknown) => {
    if (!hasCode(error, "INVALID_DOCUMENT")) throw error;
    // No version is valid. Start from an empty one, so that the configuration can be repaired.
    const fallback = snapshotText({ path, history: undefined, revision: 0, values: new Map() });
    return client.config(path, schemas, { fallback, unservedTimeoutMs: REOPEN_TIMEOUT_MS });
  });
  // The commands report an invalid version themselves.
  config.onProblem(() => undefined);
  return config;
}

/**
 * Returns the current state of a configuration.
 *
 * @throws InvalidDocument when a document is not JSON.
 */
export function stateOf(config: AnyConfig): ConfigVersion {
  if (config.problem !== undefined) throw config.problem;
  const [state] = config.versions();
  return state ?? { revision: 0, note: undefined, timeMs: undefined, user: "", documents: {} };
}

/** As {@link stateOf}. @throws CommandFailure when there is no document. */
export function requireState(config: AnyConfig, path: string): ConfigVersion {
  const state = stateOf(config);
  if (Object.keys(state.documents).length > 0) return state;
  throw new CommandFailure(exitCode.failed, `${path}: there are no documents below it`);
}

/**
 * YAML numbers that were probably meant as strings, because parsing would lose characters: a leading zero or
 * plus (postal codes, phone numbers), other bases, exponents, and versions such as 1.10.
 */
const losesDigits = /^(?:[-+]?0\d|\+|[-+]?0[xo]|.*e|[1-9]\d*\.\d*[1-9]0+$)/i;

/**
 * Parses YAML, which includes JSON. Merge keys (`<<`) are resolved, as in most programs. `what` names the
 * source and ends with the file name, if there is one. `warn` receives a line for each valid but doubtful
 * value.
 *
 * @throws CommandFailure (usage) when it is neither, is empty, is mistyped JSON, or has no equivalent in
 * JSON.
 */
export async function parseDocument(
  what: string,
  text: string,
  warn: (line: string) => void,
): Promise<unknown> {
  const yaml = await import("yaml");
  try {
    const document = yaml.parseDocument(text, { merge: true, intAsBigInt: true });
    const [problem] = [...document.errors, ...document.warnings];
    if (problem?.code === "MULTIPLE_DOCS") {
      const message = `${what} has several YAML documents, separated by "---": publish each under its own name`;
      throw new CommandFailure(exitCode.usage, message);
    }
    if (problem !== undefined) throw problem;
    const misread = misreadJson(yaml, document, /\.json[c5]?$/i.test(what));
    if (misread !== undefined) throw new CommandFailure(exitCode.usage, `${what}: ${misread}`);
    // A valid JSON object or array was probably generated, so its numbers are intentional.
    const byProgram = /^\s*[[{]/.test(text) && isJson(text);
    yaml.visit(document, {
      Pair(_, { key, value }, path) {
        if (
          isJsonPair(yaml, path.at(-1), key) &&
          yaml.isScalar(value) &&
          value.type === "PLAIN" &&
          typeof value.value === "string"
        )
          warn(`quorate: ${what}: ${value.value} is not a JSON value, and is read as a string`);
      },
      Scalar(place, { value, source, type }) {
        // With a no-break space after the colon or dash, YAML parses the whole line as one string.
        if (type === "PLAIN" && /^(?:[\w.-]+:|-)\u00a0/.test(source ?? "")) {
          const message = `${what}: "${source}" would be read as a string; it has no-break spaces: replace them with ordinary spaces, or put it in quotes`;
          throw new CommandFailure(exitCode.usage, message);
        }
        const isNumber = typeof value === "number" || typeof value === "bigint";
        if (!byProgram && isNumber && source !== undefined && losesDigits.test(source)) {
          warn(
            `quorate: ${what}: ${source} is read as the number ${value}: write it in quotes if it is a string`,
          );
        } else if (place !== "key" && type === "PLAIN" && nonFinite.test(source ?? "")) {
          warn(`quorate: ${what}: ${source} is read as a string, because it is not a valid JSON number`);
        }
      },
    });
    const { contents } = document;
    // YAML reads any other format as one string, joins its lines, and drops whatever follows " #".
    const isText = yaml.isScalar(contents) && contents.type === "PLAIN" && typeof contents.value === "string";
    if (isText && !text.trimEnd().endsWith(contents.source)) {
      throw new Error(
        "as plain text it would lose its line breaks or comments; convert it, or quote it as a JSON string",
      );
    }
    if (contents === null)
      throw new CommandFailure(exitCode.usage, `${what} is empty; write null for a document without content`);
    return jsonOf(document.toJS(), what, "");
  } catch (error) {
    if (error instanceof CommandFailure) throw error;
    const [reason] = String(error instanceof Error ? error.message : error).split(/:?\n/);
    const message = `${what} is neither JSON nor YAML: ${reason}`;
    throw new CommandFailure(exitCode.usage, message, { cause: error });
  }
}

/** Whether `JSON.parse` accepts the text. */
export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Converts a value to JSON. Rejects a value that JSON cannot represent exactly, and reports its location in
 * the document.
 */
function jsonOf(value: unknown, what: string, place: string): unknown {
  const invalid = (why: string): CommandFailure =>
    new CommandFailure(exitCode.usage, `${what}: ${place === "" ? "the document" : place} ${why}`);
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "bigint") {
    if (Number.isSafeInteger(Number(value))) return Number(value);
    throw invalid(`is ${value}, which is too large to be read exactly: write it as a string, in quotes`);
  }
  if (typeof value === "number") {
    if (Number.isFinite(value)) return value;
    throw invalid(`is ${value}, which JSON cannot represent`);
  }
  if (Array.isArray(value)) return value.map((each, at) => jsonOf(each, what, `${place}[${at}]`));
  if (typeof value === "object" && Object.getPrototypeOf(value) === Object.prototype) {
    const below = (name: string): string => (place === "" ? name : `${place}.${name}`);
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, jsonOf(each, what, below(name))]),
    );
  }
  throw invalid("has a type that JSON cannot represent");
}
