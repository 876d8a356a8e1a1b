import { propertyOf } from "./property.ts";
import { JobFailed, QuorateError } from "./quorate-error.ts";

/** Maximum length of the text, in UTF-16 units. */
const TEXT_UNITS_MAX = 1_000;

/** The causes that are followed. A chain may be circular. */
const CAUSES_MAX = 3;

/** The form of an error's name or code. Anything else is free text. */
const identifier = /^[\w.-]{1,64}$/;

/** The SDK's own JobFailed, whose message quotes what was thrown. */
class RunFailed extends JobFailed {}

/** Returns what a listener gets for a value that the function of `key` threw. */
export function runError(key: string, cause: unknown): QuorateError {
  if (cause instanceof QuorateError && !(cause instanceof JobFailed)) return cause;
  return new RunFailed(`${key}: the run failed: ${thrownText(cause)}`, { cause });
}

/** Describes a thrown value for the process's own log. Never throws. */
export function thrownText(error: unknown): string {
  return withCauses(error, (each) => {
    const message = propertyOf(each, "message");
    const isPlain = Object.prototype.toString.call(each) === String(each);
    return isPlain && typeof message === "string" ? message : String(each);
  });
}

/**
 * Describes a thrown value for the store, where other users can read it. A message may quote a password or a
 * command line, so only names and codes are kept. The exception is JobFailed, which an application throws to
 * give a reason. Never throws.
 */
export function storedReason(error: unknown): string {
  return withCauses(error, (each) => {
    if (each === error && each instanceof JobFailed && !(each instanceof RunFailed)) return each.message;
    const [name, code] = [propertyOf(each, "name"), propertyOf(each, "code")];
    const shownName = isIdentifier(name) ? name : "Error";
    return isIdentifier(code) || typeof code === "number" ? `${shownName} (${code})` : shownName;
  });
}

function isIdentifier(value: unknown): value is string {
  return typeof value === "string" && identifier.test(value);
}

/** Adds the causes, because `fetch` and a connection to several addresses tell the reason only there. */
function withCauses(thrown: unknown, describe: (error: unknown) => string): string {
  try {
    const texts = [describe(thrown)];
    for (let cause = causeOf(thrown); cause !== undefined; cause = causeOf(cause)) {
      if (texts.push(describe(cause)) > CAUSES_MAX) break;
    }
    return texts.join(", caused by ").slice(0, TEXT_UNITS_MAX).toWellFormed();
  } catch {
    return "the work threw a value that cannot be converted to text";
  }
}

function causeOf(error: unknown): unknown {
  const errors = propertyOf(error, "errors");
  return propertyOf(error, "cause") ?? (Array.isArray(errors) ? errors[0] : undefined);
}
