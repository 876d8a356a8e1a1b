/** Maximum length, in UTF-16 units, of the error text stored with a failed message or run. */
const TEXT_UNITS_MAX = 1_000;

/** The password in a URL. Errors of child processes and database drivers often quote one. */
const urlPassword = /(:\/\/[^\s/:@]*:)[^\s/]+@/g;

/** The password must end within this many units to be recognized. It bounds the work of the search. */
const SEARCHED_UNITS_MAX = 4 * TEXT_UNITS_MAX;

/**
 * Converts a thrown value to a string that can be stored. Never throws, because a failure must be recorded
 * regardless of what was thrown.
 */
export function thrownText(error: unknown): string {
  try {
    const text = String(error).slice(0, SEARCHED_UNITS_MAX).replace(urlPassword, "$1***@");
    return text.slice(0, TEXT_UNITS_MAX).toWellFormed();
  } catch {
    return "the work threw a value that cannot be converted to text";
  }
}
