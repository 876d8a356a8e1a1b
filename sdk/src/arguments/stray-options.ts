import { nearest } from "./nearest.js";

/** Most names that are warned of: a program that makes names up must not fill the memory, nor its log. */
const WARNINGS_MAX = 100;
const warned = new Set<string>();
/** The call whose arguments are being read. Reading is synchronous, and readers do not know their call. */
let reading = "";

/** The options that are read from now on are those of this call. */
export function readingFor(call: string): void {
  reading = call;
}

/**
 * Warns, once for each call and name, that an option has no effect. It is no error: programs pass one
 * object of options to several calls, or one with fields of their own.
 */
export function warnOfStray(name: string, known: readonly string[]): void {
  const short = name.slice(0, 64);
  const said = `${reading}: the option \`${short}\``;
  if (warned.has(said) || warned.size >= WARNINGS_MAX) return;
  warned.add(said);
  const meant = nearest(name, known);
  const advice =
    meant !== undefined
      ? `did you mean \`${meant}\`?`
      : known.length === 0
        ? "this call has no options"
        : `the options are ${known.join(", ")}`;
  process.emitWarning(`${said} is ignored because it is unknown: ${advice}`, {
    type: "QuorateWarning",
    code: "QUORATE_STRAY_OPTION",
  });
}
