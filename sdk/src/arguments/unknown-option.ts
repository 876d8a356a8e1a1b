import { nearest } from "#common/nearest";
import { BadArgument } from "./bad-argument.ts";

/** The longest name that a message shows in full, in UTF-16 units. */
const NAME_UNITS_MAX = 64;

/** Creates the error for an option that a call does not have. Without `advice`, it suggests known names. */
export function unknownOption(name: string, known: readonly string[], advice?: string): BadArgument {
  const short = name.slice(0, NAME_UNITS_MAX);
  return new BadArgument(`unknown option \`${short}\`: ${advice ?? suggestion(name, known)}`);
}

function suggestion(name: string, known: readonly string[]): string {
  if (name === "timeoutMs" && known.includes("signal"))
    return "this call runs until it is stopped; to limit its time, pass `signal: AbortSignal.timeout(ms)`";
  const meant = nearest(name, known);
  return meant === undefined ? `the options are ${known.join(", ")}` : `did you mean \`${meant}\`?`;
}
