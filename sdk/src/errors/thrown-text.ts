import { propertyOf } from "./property.js";

/** Maximum length, in UTF-16 units, of the error text stored with a failed message or run. */
const TEXT_UNITS_MAX = 1_000;

/** The password in a URL. Errors of child processes and database drivers often quote one. */
const urlPassword = /(:\/\/[^\s/:@]*:)[^\s/]+@/g;

/** The password must end within this many units to be recognized. It bounds the work of the search. */
const SEARCHED_UNITS_MAX = 4 * TEXT_UNITS_MAX;

/** The causes that are followed. A chain may be circular. */
const CAUSES_MAX = 3;

/**
 * Converts a thrown value to a string that can be stored. Never throws, because a failure must be recorded
 * regardless of what was thrown.
 */
export function thrownText(error: unknown): string {
  try {
    const text = described(error, CAUSES_MAX).slice(0, SEARCHED_UNITS_MAX).replace(urlPassword, "$1***@");
    return text.slice(0, TEXT_UNITS_MAX).toWellFormed();
  } catch {
    return "the work threw a value that cannot be converted to text";
  }
}

/** Adds the causes, because `fetch` and a connection to several addresses tell the reason only there. */
function described(error: unknown, causes: number): string {
  const [message, errors] = [propertyOf(error, "message"), propertyOf(error, "errors")];
  const isPlain = Object.prototype.toString.call(error) === String(error);
  const text = isPlain && typeof message === "string" ? message : String(error);
  const cause: unknown = propertyOf(error, "cause") ?? (Array.isArray(errors) ? errors[0] : undefined);
  return cause === undefined || causes === 0 ? text : `${text}, caused by ${described(cause, causes - 1)}`;
}
