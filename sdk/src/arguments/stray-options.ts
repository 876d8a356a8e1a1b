import { nearest } from "./nearest.js";

/**
 * The maximum number of distinct warnings, so that generated option names cannot fill the memory or the log.
 */
const WARNINGS_MAX = 100;
const warned = new Set<string>();
/** The call whose arguments are being read. Reading is synchronous, and readers do not know their call. */
let reading = "";

/** Sets the call name that subsequent warnings refer to. */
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
