import { warn } from "../process/warning.js";
import { nearest } from "./nearest.js";

/**
 * The maximum number of distinct warnings, so that generated option names cannot fill the memory or the log.
 */
const WARNINGS_MAX = 100;
const warned = new Set<string>();
/**
 * The name of the method whose arguments are being validated. Readers are not passed this name; a module
 * variable is safe because validation is synchronous.
 */
let reading = "";

/** Sets the call name that subsequent warnings refer to. */
export function setCallName(call: string): void {
  reading = call;
}

/**
 * Warns that an option is ignored, once per method and option name. This is not an error, because
 * applications often share an options object between calls or add their own fields to it.
 */
export function warnOfStray(name: string, known: readonly string[]): void {
  const short = name.slice(0, 64);
  const subject = `${reading}: the option \`${short}\``;
  if (warned.has(subject) || warned.size >= WARNINGS_MAX) return;
  warned.add(subject);
  const meant = nearest(name, known);
  const advice =
    meant !== undefined
      ? `did you mean \`${meant}\`?`
      : known.length === 0
        ? "this call has no options"
        : `the options are ${known.join(", ")}`;
  warn("QUORATE_STRAY_OPTION", `${subject} is ignored because it is unknown: ${advice}`);
}
