import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { dirname, relative, resolve } from "node:path";
import type { RanFunctions } from "./probe.ts";

/** A function in the source. */
interface WrittenFunction {
  readonly name: string;
  /** The 1-based line number. */
  readonly line: number;
  reached: boolean;
}

/** Coverage of one source file. */
interface FileReach {
  /** The file's functions, keyed by source position. */
  readonly functions: Map<string, WrittenFunction>;
  /** Maps the 1-based number of each code line to whether any part of it ran. */
  readonly lines: Map<number, boolean>;
}

interface Origin {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

const MAP = "//# sourceMappingURL=data:application/json;charset=utf-8;base64,";

/** Function and line coverage of a bundle's sources, merged across threads. */
export class ReachedCode {
  readonly #bundle: string;
  readonly #root: string;
  readonly #counts: (file: string) => boolean;
  readonly #map: SourceMap;
  /** Offset of each line of the bundle. */
  readonly #lineStarts: number[] = [];
  /**
   * Source-map positions of the words in the bundle. Of consecutive words from one source line, only the
   * first is kept.
   */
  readonly #words: { readonly at: number; readonly origin: Origin }[] = [];
  readonly #length: number;
  readonly #files = new Map<string, FileReach>();

  /** `counts` selects the files to include, by their paths from `root`. */
  constructor(bundle: string, root: string, counts: (file: string) => boolean) {
    this.#bundle = bundle;
    this.#root = root;
    this.#counts = counts;
    const text = readFileSync(bundle, "utf8");
    this.#length = text.length;
    const mapAt = text.lastIndexOf(MAP);
    if (mapAt < 0) throw new Error(`${bundle} has no source map`);
    const payload = Buffer.from(text.slice(mapAt + MAP.length).trim(), "base64").toString("utf8");
    this.#map = new SourceMap(JSON.parse(payload) as SourceMapPayload);
    let at = 0;
    for (const line of text.slice(0, mapAt).split("\n")) {
      this.#lineStarts.push(at);
      this.#findWords(line, at);
      at += line.length + 1;
    }
  }

  #findWords(line: string, start: number): void {
    let last: Origin | undefined;
    for (const { index } of line.matchAll(/[\w$]+/g)) {
      const origin = this.#originOf(this.#lineStarts.length - 1, index);
      if (origin !== undefined && (origin.line !== last?.line || origin.file !== last.file))
        this.#words.push({ at: start + index, origin });
      last = origin;
    }
  }

  /** Adds the coverage of one thread. */
  add(functions: RanFunctions): void {
    const ran = new Uint8Array(this.#length);
    // Outer ranges first, as in V8's reports: inner ones are more precise and override them.
    const ranges = functions.flatMap((each) => each.ranges);
    ranges.sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
    for (const { startOffset, endOffset, count } of ranges)
      ran.fill(Math.min(count, 1), startOffset, endOffset);
    for (const { at, origin } of this.#words) {
      const { lines } = this.#fileOf(origin.file);
      lines.set(origin.line, lines.get(origin.line) === true || ran[at] === 1);
    }
    for (const { functionName, ranges: own } of functions) this.#addFunction(functionName, own);
  }

  #addFunction(name: string, [whole]: RanFunctions[number]["ranges"]): void {
    if (whole === undefined || whole.startOffset === 0) return;
    const line = this.#lineAt(whole.startOffset);
    const origin = this.#originOf(line, whole.startOffset - (this.#lineStarts[line] ?? 0));
    if (origin === undefined) return;
    const { functions } = this.#fileOf(origin.file);
    const key = `${origin.line}:${origin.column}`;
    const known = functions.get(key);
    const reached = whole.count > 0;
    if (known === undefined) functions.set(key, { name, line: origin.line, reached });
    else known.reached ||= reached;
  }

  #fileOf(file: string): FileReach {
    let known = this.#files.get(file);
    if (known === undefined) {
      known = { functions: new Map(), lines: new Map() };
      this.#files.set(file, known);
    }
    return known;
  }

  /** Returns the bundle line that contains `offset`. */
  #lineAt(offset: number): number {
    let [low, high] = [0, this.#lineStarts.length];
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if ((this.#lineStarts[middle] ?? 0) <= offset) low = middle;
      else high = middle;
    }
    return low;
  }

  #originOf(line: number, column: number): Origin | undefined {
    const entry = this.#map.findEntry(line, column);
    if (!("originalSource" in entry) || entry.generatedLine !== line) return undefined;
    // Despite its type, a segment for code that the bundler has added has no source.
    if (entry.originalSource === undefined) return undefined;
    const file = relative(this.#root, resolve(dirname(this.#bundle), entry.originalSource));
    if (!this.#counts(file)) return undefined;
    return { file, line: entry.originalLine + 1, column: entry.originalColumn };
  }

  /**
   * Lists the outermost named functions that never ran, by file. Omits files in which nothing ran, since they
   * are not simulated.
   */
  unusedFunctions(): string[] {
    return [...this.#files]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([file, { functions }]) => {
        const written = [...functions.values()];
        if (!written.some(({ reached }) => reached)) return [];
        const names = written.flatMap(({ name, reached }) => (reached || name === "" ? [] : [name]));
        return names.length === 0 ? [] : [`${file}: ${[...new Set(names)].join(", ")}`];
      });
  }

  /** Formats the coverage totals, followed by each file's uncovered code. */
  text(): string {
    const files = [...this.#files].sort(([a], [b]) => (a < b ? -1 : 1));
    const functions = files.flatMap(([, each]) => [...each.functions.values()]);
    const lines = files.flatMap(([, each]) => [...each.lines.values()]);
    const reachedLines = lines.filter((reached) => reached).length;
    const percent = lines.length === 0 ? 0 : Math.floor((100 * reachedLines) / lines.length);
    return [
      `reached: ${count(functions.filter(({ reached }) => reached).length)} of ${count(functions.length)} functions, ${count(reachedLines)} of ${count(lines.length)} lines (${percent} %)`,
      ...files.flatMap(([file, reach]) => missedIn(file, reach)),
    ].join("\n");
  }
}

function count(value: number): string {
  return value.toLocaleString("en");
}

function missedIn(file: string, { functions, lines }: FileReach): string[] {
  const missed = [...lines].flatMap(([line, reached]) => (reached ? [] : [line])).sort((a, b) => a - b);
  const unreached = [...functions.values()].filter(({ reached }) => !reached);
  if (missed.length === 0 && unreached.length === 0) return [];
  const names = unreached.map(({ name, line }) => `${name === "" ? "(anonymous)" : name}:${line}`);
  const where = missed.length === 0 ? "" : `: ${spans(missed)}`;
  return [
    `${file}: ${missed.length} of ${lines.size} lines not reached${where}`,
    ...(names.length === 0 ? [] : [`  functions: ${names.join(", ")}`]),
  ];
}

/** Formats line numbers as ranges, such as "3-5, 9". */
function spans(numbers: readonly number[]): string {
  const found: [first: number, last: number][] = [];
  for (const each of numbers) {
    const open = found.at(-1);
    if (open !== undefined && each === open[1] + 1) open[1] = each;
    else found.push([each, each]);
  }
  return found.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`)).join(", ");
}
