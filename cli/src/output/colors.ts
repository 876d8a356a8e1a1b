import { styleText } from "node:util";
import type { Terminal } from "../terminal.ts";
import { ownSequence } from "./control-characters.ts";

const styles = ["bold", "cyan", "dim", "green", "red", "yellow"] as const;

/** Colours text for a terminal, or leaves it as it is if colours are not wanted. */
export type Colors = Readonly<Record<(typeof styles)[number], (text: string) => string>>;

/** When to colour text: `auto` means on a terminal. */
export const colorChoices = ["auto", "always", "never"] as const;

/** See {@link colorChoices}. */
export type ColorChoice = (typeof colorChoices)[number];

/** Returns the colour functions for an output stream. In `auto` mode, honours NO_COLOR and FORCE_COLOR. */
export function colorsFor(
  choice: ColorChoice,
  { interactive, env }: Pick<Terminal, "interactive" | "env">,
): Colors {
  const isOn = choice === "auto" ? isWanted(interactive, env) : choice === "always";
  const painters = styles.map((style) => {
    // Only the sequences around the text are the program's own.
    const [open, close] = ownSequence(isOn ? styleText(style, " ", { validateStream: false }) : " ").split(
      " ",
    );
    return [style, (text: string) => `${open}${text}${close}`];
  });
  return Object.fromEntries(painters);
}

function isWanted(interactive: boolean, { NO_COLOR, FORCE_COLOR, TERM }: Terminal["env"]): boolean {
  if (NO_COLOR) return false;
  if (FORCE_COLOR) return FORCE_COLOR !== "0";
  return interactive && TERM !== "dumb";
}
