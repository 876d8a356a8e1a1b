import { misreadJson } from "../../files/near-json.ts";
import { INPUT_BYTES_MAX, inputTooLongError } from "../../files/read-input.ts";
import { type ExportedKey, exportedRecord, invalidLine, parsedLine } from "./exported-key.ts";
import { normalizedRecords } from "./foreign-records.ts";

/** An exported key, with the line number at which the key or its enclosing document starts. */
export interface PlacedKey {
  readonly exported: ExportedKey;
  readonly line: number;
  /** Whether it had flags in Consul. */
  readonly hasFlags: boolean;
}

/**
 * Streams the keys of an export: JSON Lines, or documents of JSON or YAML with one key or a list of keys
 * each.
 *
 * @throws CommandFailure (usage) that names the line.
 */
export async function* parseExportedKeys(lines: AsyncIterable<string>): AsyncGenerator<PlacedKey> {
  let number = 0;
  let document: Document | undefined;
  for await (const line of lines) {
    number += 1;
    if (document === undefined) {
      if (line.trim() === "") continue;
      // Treat a line with text after its opening brace as JSON Lines. A YAML document that starts this way
      // must fit on one line.
      if (/^\{./.test(line)) {
        for (const key of extractKeys(parsedLine(line, number), number)) yield key;
        continue;
      }
      document = new Document(number);
    }
    if (/^(---|\.\.\.)(\s|$)/.test(line)) {
      yield* document.keys();
      document = new Document(number);
    }
    document.add(line);
    // The end of a multi-line JSON object. Another object may follow.
    if (line === "}" && document.isObject) {
      yield* document.keys();
      document = undefined;
    }
  }
  if (document !== undefined) yield* document.keys();
}

function* extractKeys(parsed: unknown, line: number): Generator<PlacedKey> {
  for (const { record, hasFlags } of normalizedRecords(parsed, line)) {
    yield { exported: exportedRecord(record, line), line, hasFlags };
  }
}

/** The advice for an input that has too many keys in one line or document. */
export const SPLIT_ADVICE =
  "give each key a line of its own, with `jq -c '.kvs[]'` for etcdctl's output or `jq -c '.[]'` for an array, or use `quorate import etcd`";

/** The lines of one document. */
class Document {
  readonly #firstLine: number;
  readonly #lines: string[] = [];
  #length = 0;

  constructor(firstLine: number) {
    this.#firstLine = firstLine;
  }

  /** Whether the document starts like a JSON object. */
  get isObject(): boolean {
    return this.#lines[0]?.startsWith("{") === true;
  }

  /** @throws CommandFailure (usage) when the document is too large to hold in memory. */
  add(line: string): void {
    this.#length += line.length + 1;
    if (this.#length > INPUT_BYTES_MAX)
      throw inputTooLongError(`import: the document at line ${this.#firstLine}`, SPLIT_ADVICE);
    this.#lines.push(line);
  }

  async *keys(): AsyncGenerator<PlacedKey> {
    const line = this.#firstLine;
    const text = this.#lines.join("\n");
    const parsed = /^\s*[[{]/.test(text) ? parsedJson(text) : undefined;
    const read = parsed ?? (await parsedYaml(text, line)) ?? [];
    // YAML parses JSON that follows a comment as one long string.
    if (typeof read === "string") throw invalidLine(line, "is not an object");
    yield* extractKeys(read, line);
  }
}

/** Parses a text as JSON, which is much faster than YAML; undefined if it is not JSON. */
function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

async function parsedYaml(text: string, line: number): Promise<unknown> {
  const yaml = await import("yaml");
  const document = yaml.parseDocument(text.replace(/^\.\.\./, "---"));
  const [problem] = [...document.errors, ...document.warnings];
  if (problem === undefined) {
    // All exported values are strings, so only JSON-style documents need the check for typos that YAML
    // accepts.
    const misread = /^\s*[[{]/.test(text) ? misreadJson(yaml, document, false) : undefined;
    if (misread !== undefined) throw invalidLine(line, `begins a document in which ${misread}`);
    return document.toJS();
  }
  const [reason] = problem.message.split(/:?\n/);
  throw invalidLine(line, `begins a document that is neither JSON Lines nor YAML: ${reason}`, problem);
}
