import type { NodeLine } from "../../cluster/cluster-view.ts";
import { nodeTable } from "../../cluster/node-table.ts";
import type { Colors } from "../../output/colors.ts";
import { ownSequence } from "../../output/control-characters.ts";
import type { Terminal } from "../../terminal.ts";

/** Shows the state of a local cluster. */
export interface Display {
  /** Prints a line that later updates do not overwrite. */
  print(line: string): void;
  /** Shows the present state of the nodes. */
  show(nodes: readonly NodeLine[]): void;
  /** Clears the status display and restores the terminal. */
  close(): void;
}

/** Returns a live table if stdout is a terminal, otherwise a display that prints one line per change. */
export function displayFor(terminal: Terminal, footer: string, colors?: Colors): Display {
  return terminal.interactive ? new LiveTable(terminal, footer, colors) : new ChangeLines(terminal);
}

/** A table at the bottom of the terminal, redrawn in place. */
export class LiveTable implements Display {
  readonly #terminal: Terminal;
  readonly #footer: string;
  readonly #colors: Colors | undefined;
  #drawn: string[] = [];

  constructor(terminal: Terminal, footer: string, colors?: Colors) {
    this.#colors = colors;
    this.#terminal = terminal;
    this.#footer = footer;
  }

  print(line: string): void {
    const table = this.#drawn;
    this.#replace([line]);
    this.#drawn = [];
    this.#replace(table);
  }

  show(nodes: readonly NodeLine[]): void {
    const lines = ["", ...this.#table(nodes), "", this.#footer];
    // An unchanged table is not redrawn, so that text on the screen can be selected.
    if (lines.join("\n") !== this.#drawn.join("\n")) this.#replace(lines);
  }

  close(): void {
    this.#replace([]);
  }

  /** The table must fit the screen: a wrapped line would take two lines to overwrite. */
  #table(nodes: readonly NodeLine[]): string[] {
    const { columns } = this.#terminal;
    return nodeTable(nodes, { columns, ...(this.#colors === undefined ? {} : { colors: this.#colors }) });
  }

  #replace(lines: readonly string[]): void {
    const rewind = this.#drawn.length === 0 ? "" : ownSequence(`\u001b[${this.#drawn.length}A\u001b[0J`);
    this.#terminal.out(rewind + lines.map((line) => `${line}\n`).join(""));
    this.#drawn = [...lines];
  }
}

/** Prints a line for every node whose role or term changed. */
export class ChangeLines implements Display {
  readonly #terminal: Terminal;
  readonly #last = new Map<string, string>();

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  print(line: string): void {
    this.#terminal.out(`${line}\n`);
  }

  show(nodes: readonly NodeLine[]): void {
    for (const node of nodes) {
      const key = node.name ?? node.endpoint;
      const state =
        node.term === null ? node.role : `${node.role}, term ${node.term}, revision ${node.revision}`;
      // Print a line only when the role or term changes, since the revision changes constantly.
      const mark = `${node.role} ${node.term}`;
      if (this.#last.get(key) === mark) continue;
      this.#last.set(key, mark);
      this.print(`${key} ${node.endpoint}: ${state}`);
    }
  }

  close(): void {}
}
