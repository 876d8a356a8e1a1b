import { Screen } from "../cli/screen.ts";
import { eventually } from "../eventually.ts";
import { endsWith, type Step } from "./transcript.ts";

/** Wide enough that no line wraps. */
const COLUMNS = 600;

/** Where and how a page is followed. */
export interface ReaderOptions {
  readonly dir: string;
  /** Read whenever a step opens a new terminal. */
  readonly env: Readonly<Record<string, string>>;
  /** Replaces whatever differs between runs. It is applied to both the page and the screen. */
  readonly masked: (text: string) => string;
  /** Commands that describe a state that is still settling. They are repeated until their output matches. */
  readonly polled?: RegExp;
}

/** Follows a page's steps in real terminals, each with an interactive bash. */
export class Reader implements Disposable {
  readonly #options: ReaderOptions;
  readonly #screens = new Map<string, Screen>();

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  /** Performs a step, and waits until its terminal shows the output. Returns the text of that terminal. */
  async follow({ terminal, action, output }: Step): Promise<string> {
    const { masked, polled } = this.#options;
    const screen = this.#screenOf(terminal);
    const text = (): string => screen.lines().join("\n");
    const echo = action.kind === "type" ? [`${action.prompt} ${action.line}`] : [];
    // A command without output has finished only when the next prompt appears.
    const expected = [...echo, ...(echo.length > 0 && output.length === 0 ? ["$"] : output)].join("\n");
    const difference = (): string => `terminal ${terminal} to show\n${expected}\nbut it shows\n${text()}`;
    if (action.kind === "press") screen.key(action.key.replace("Ctrl-", "C-"));
    if (action.kind === "type") {
      await eventually(async () => text().endsWith(action.prompt), difference);
      await enter(screen, action.line);
    }
    await eventually(async () => {
      const shown = text();
      if (endsWith(masked(shown), masked(expected))) return true;
      if (action.kind === "type" && polled?.test(action.line) && shown.endsWith("\n$")) {
        await enter(screen, action.line);
      }
      return false;
    }, difference);
    return text();
  }

  [Symbol.dispose](): void {
    for (const screen of this.#screens.values()) screen[Symbol.dispose]();
  }

  #screenOf(terminal: string): Screen {
    const { dir, env } = this.#options;
    // Under `npm test`, the SDK would take the name of the package for the name of the program.
    const shell = `cd '${dir}' && exec env -u npm_package_name PS1='$ ' LANGUAGE=en bash --norc`;
    const screen = this.#screens.get(terminal) ?? new Screen(COLUMNS, env, shell);
    this.#screens.set(terminal, screen);
    return screen;
  }
}

/** Presses Enter only after the echo, so that a later poll cannot mistake the old prompt for a new one. */
async function enter(screen: Screen, line: string): Promise<void> {
  screen.write(line);
  await eventually(async () => screen.lines().at(-1)?.endsWith(line), `the echo of ${line}`);
  screen.key("Enter");
}
