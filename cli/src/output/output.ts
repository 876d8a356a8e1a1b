import type { Terminal } from "../terminal.ts";
import type { Colors } from "./colors.ts";
import { documentTable, GrowingTable } from "./document-table.ts";

/** The output formats. */
export const outputFormats = ["text", "json", "jsonl", "yaml", "table", "raw"] as const;

/** See {@link outputFormats}. */
export type OutputFormat = (typeof outputFormats)[number];

/** The formats that a command supports, the default first. */
export type OutputFormats = readonly [OutputFormat, ...OutputFormat[]];

/** The formats of a command that has no raw value to print. */
export const documentFormats: OutputFormats = ["text", "json", "jsonl", "yaml", "table"];

/** The guarantees of each output format, as worded in the help and the reference. */
export const formatRules: readonly (readonly [format: OutputFormat, rule: string])[] = [
  ["text", "for people"],
  ["json", "one JSON document, even for an empty list; streaming commands print one line per event"],
  ["jsonl", "one JSON document per line: one per list element, or one for a single result"],
  ["yaml", "the same content as json; each event begins with ---"],
  ["table", "one row per list element, or one row per field of a single result"],
  ["raw", "the bytes of a value and nothing else, for `get`"],
];

/** Prints a command's results, either as human-readable text or as structured documents. */
export interface Output {
  /** The format in use. */
  readonly format: OutputFormat;
  /** Whether documents are printed instead of text. */
  readonly structured: boolean;
  /** The colours for text output. */
  readonly colors: Colors;
  /**
   * Prints a command's single result as a document, or as `text` in the text format. Formats without whole
   * documents print a list's `elements` one by one.
   */
  document(document: object, text: () => string, elements?: readonly object[]): void;
  /** Starts streaming a list of any length as the command's only result. */
  list(name: string): ListOutput;
  /**
   * Immediately prints one event of a streaming command, using `event` for structured formats and `text`
   * otherwise. Resolves when the reader can take more.
   */
  event(event: () => object, text: () => string): Promise<void>;
  /** Formats an event without printing it, for a command that has only structured formats. */
  formatEvent(event: object): string;
  /** Prints formatted events, or text. Resolves when the reader can take more. */
  print(text: string): Promise<void>;
}

/**
 * A list that is printed as it is read. If an error cuts it short, the output is not a valid document, so
 * readers notice.
 */
export interface ListOutput {
  /** Prints one element, or `text` in the text format. Resolves when the reader can take more. */
  add(element: () => object, text: () => string): Promise<void>;
  /** Ends the list. An empty list still produces a valid document. */
  end(): void;
}

/** Creates the Output for the given format. */
export async function outputIn(format: OutputFormat, terminal: Terminal, colors: Colors): Promise<Output> {
  const plain = format === "text" || format === "raw";
  const write = plain ? undefined : await writerOf(format);
  // A program that reads a document gets it byte for byte.
  const print = (text: string): void =>
    terminal.out(plain || terminal.interactive ? text : Buffer.from(text));
  return {
    format,
    structured: !plain,
    colors,
    document(document, text, elements) {
      print(write === undefined ? text() : write.document(document, elements));
    },
    list(name) {
      let empty = true;
      return {
        add(element, text) {
          print(write === undefined ? text() : write.element(name, element(), empty));
          empty = false;
          return terminal.ready();
        },
        end() {
          if (write !== undefined) print(write.end(name, empty));
        },
      };
    },
    event(event, text) {
      print(write === undefined ? text() : write.event(event()));
      return terminal.ready();
    },
    formatEvent: (event) => write?.event(event) ?? "",
    print(text) {
      print(text);
      return terminal.ready();
    },
  };
}

interface Writer {
  document(document: object, elements: readonly object[] | undefined): string;
  /** Formats one element of the named list. The first element also opens the list. */
  element(name: string, element: object, first: boolean): string;
  /** Returns the text that closes a list, or the text for an empty list if `empty` is set. */
  end(name: string, empty: boolean): string;
  event(event: object): string;
}

async function writerOf(format: Exclude<OutputFormat, "text" | "raw">): Promise<Writer> {
  const line = (value: object): string => `${JSON.stringify(value)}\n`;
  switch (format) {
    case "json":
      return {
        document: (value) => `${JSON.stringify(value, undefined, 2)}\n`,
        element: (name, value, first) =>
          `${first ? `{\n  ${JSON.stringify(name)}: [\n` : ",\n"}    ${JSON.stringify(value)}`,
        end: (name, empty) => (empty ? `{\n  ${JSON.stringify(name)}: []\n}\n` : "\n  ]\n}\n"),
        event: line,
      };
    case "jsonl":
      return {
        document: (value, elements = [value]) => elements.map(line).join(""),
        element: (_, value) => line(value),
        end: () => "",
        event: line,
      };
    case "yaml": {
      const { stringify } = await import("yaml");
      const written = (value: object): string =>
        // Quotes text that a YAML 1.1 reader would take for another type.
        stringify(value, { lineWidth: 0, aliasDuplicateObjects: false, compat: "yaml-1.1" });
      return {
        document: written,
        element: (name, value, first) => {
          const list = written({ [name]: [value] });
          return first ? list : list.slice(list.indexOf("\n") + 1);
        },
        end: (name, empty) => (empty ? written({ [name]: [] }) : ""),
        event: (value) => `---\n${written(value)}`,
      };
    }
    case "table": {
      const table = new GrowingTable();
      return {
        document: documentTable,
        element: (_, value) => table.row(value),
        end: () => "",
        event: (value) => table.row(value),
      };
    }
  }
}
