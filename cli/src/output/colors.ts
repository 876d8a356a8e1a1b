import pc from "picocolors";
import type { Terminal } from "../terminal.js";

/** Colours text for a terminal, or leaves it as it is if colours are not wanted. */
export type Colors = ReturnType<typeof pc.createColors>;

/** When to colour text: `auto` means on a terminal. */
export const colorChoices = ["auto", "always", "never"] as const;

/** See {@link colorChoices}. */
export type ColorChoice = (typeof colorChoices)[number];

/** Returns the colour functions for an output stream. In `auto` mode, honours NO_COLOR and FORCE_COLOR. */
export function colorsFor(
  choice: ColorChoice,
  { interactive, env }: Pick<Terminal, "interactive" | "env">,
): Colors {
  return pc.createColors(choice === "auto" ? isWanted(interactive, env) : choice === "always");
}

function isWanted(interactive: boolean, { NO_COLOR, FORCE_COLOR, TERM }: Terminal["env"]): boolean {
  if (NO_COLOR) return false;
  if (FORCE_COLOR) return FORCE_COLOR !== "0";
  return interactive && TERM !== "dumb";
}
