import { ownSequence } from "../../output/control-characters.ts";
import type { Terminal } from "../../terminal.ts";

const enter = ownSequence("\u001b[?1049h\u001b[?25l");
const leave = ownSequence("\u001b[?25h\u001b[?1049l");
const home = ownSequence("\u001b[H");
const nextLine = ownSequence("\u001b[K\r\n");
const clearRest = ownSequence("\u001b[K\u001b[J");

/** The terminal's alternate screen, redrawn in place. Disposing it restores the terminal. */
export class FullScreen implements Disposable {
  readonly #terminal: Terminal;

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
    terminal.out(enter);
  }

  /** Shows the lines that fit. Each overwrites the line it replaces, so that nothing flickers. */
  draw(lines: readonly string[]): void {
    const shown = lines.slice(0, this.#terminal.rows ?? lines.length);
    this.#terminal.out(home + shown.join(nextLine) + clearRest);
  }

  [Symbol.dispose](): void {
    // A closed terminal cannot be restored.
    if (!this.#terminal.closed.aborted) this.#terminal.out(leave);
  }
}
