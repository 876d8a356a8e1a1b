import { types } from "node:util";
import { bounds } from "../bounds.ts";
import { throwUncaught } from "../process/uncaught.ts";
import { inCurrentContext } from "../process/work-context.ts";
import { BadArgument, badArgumentOf, unexpected } from "./bad-argument.ts";
import { isClass, shown } from "./shown.ts";

/**
 * Validates an argument and returns its value, copied if the caller could modify it. Throws a BadArgument.
 */
export type Reader<T> = (value: unknown) => T;

/** Matches an unpaired surrogate, which UTF-8 encoding would silently replace. */
const loneSurrogate = /\p{Surrogate}/u;

function checkWellFormed(text: string): void {
  if (loneSurrogate.test(text)) {
    throw new BadArgument("expected well-formed text, got a string with an unpaired surrogate");
  }
}

/** Validates a string of limited length, such as a path, name or address. */
export function text(value: unknown): string {
  if (typeof value !== "string") throw unexpected("a string", value);
  if (value.length > bounds.textUnitsMax) {
    throw new BadArgument(`too long: ${value.length} characters (at most ${bounds.textUnitsMax})`);
  }
  checkWellFormed(value);
  return value;
}

/** An absolute path, or the name of a non-path etcd key. The server does all further validation. */
export function absolutePath(value: unknown): string {
  const given = text(value);
  if (given.startsWith("etcd:")) return given;
  if (given === "") throw new BadArgument("a path is missing");
  if (!given.startsWith("/"))
    throw new BadArgument(
      `a path must begin with "/", got ${shown(given)}; for an etcd key without a leading slash, use "etcd:KEY"`,
    );
  if (given.length > 1 && given.endsWith("/")) {
    throw new BadArgument(`a path must not end with a slash, got ${shown(given)}`);
  }
  return given;
}

/** Validates a single path segment. */
export function pathSegment(value: unknown): string {
  const given = text(value);
  if (given === "" || given.includes("/")) throw unexpected('a path segment without "/"', value);
  return given;
}

/** Validates a non-empty string. */
export function nonEmptyText(value: unknown): string {
  const given = text(value);
  if (given === "") throw new BadArgument("expected a string that is not empty");
  return given;
}

/** Validates a value that must be a string. */
export function textValue(value: unknown): string {
  if (typeof value !== "string") throw unexpected("a string", value);
  if (value.length > bounds.operationBytesMax) throw tooLong(value.length, "characters");
  checkWellFormed(value);
  return value;
}

/**
 * Validates a key's value. Bytes are copied, because the caller may reuse the buffer before the request is
 * sent or retried.
 */
export function bytesOrText(value: unknown): string | Uint8Array {
  if (typeof value === "string") return textValue(value);
  // This also accepts arrays from other realms, which test runners create.
  if (!types.isUint8Array(value)) throw unexpected("a string or a Uint8Array", value);
  if (value.byteLength > bounds.operationBytesMax) throw tooLong(value.byteLength, "bytes");
  try {
    // Use the Buffer pool: a separate allocation costs several times as much as copying a small value.
    const { buffer, byteOffset, length } = Buffer.allocUnsafe(value.byteLength);
    const copy = new Uint8Array(buffer, byteOffset, length);
    copy.set(value);
    return copy;
  } catch (cause) {
    throw new BadArgument("its buffer is detached (it was transferred to another thread)", { cause });
  }
}

function tooLong(length: number, unit: string): BadArgument {
  return new BadArgument(`too large: ${length} ${unit} (at most ${bounds.operationBytesMax} bytes)`, {
    tooLarge: true,
  });
}

export function flag(value: unknown): boolean {
  if (typeof value !== "boolean") throw unexpected("true or false", value);
  return value;
}

function isIntegerFrom(value: unknown, from: number): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= from;
}

/** Validates a history ID. */
export function historyId(value: unknown): string {
  if (typeof value !== "string" || !/^[0-9a-f]{16}$/.test(value)) {
    throw unexpected("a history ID of 16 hexadecimal digits, as in `historyId`", value);
  }
  return value;
}

/** Validates the proof that authorises a caller to query the outcomes of a session's mutations. */
export function sessionProof(value: unknown): string {
  if (typeof value !== "string" || !/^[0-9a-f]{64}$/.test(value)) {
    throw unexpected("the `proof` of a mutation, 64 hexadecimal digits", value);
  }
  return value;
}

/** Validates a non-negative integer, such as a revision, version or count. */
export function wholeNumber(value: unknown): number {
  if (!isIntegerFrom(value, 0)) throw unexpected("a whole number from 0 to 2^53 - 1", value);
  return value;
}

/** Validates a positive integer, such as an ID or a fencing token. */
export function positiveNumber(value: unknown): number {
  if (!isIntegerFrom(value, 1)) throw unexpected("a whole number from 1 to 2^53 - 1", value);
  return value;
}

/** Validates an integer from 1 to `max`. */
export function upTo(max: number): Reader<number> {
  return (value) => {
    if (!isIntegerFrom(value, 1) || value > max) throw unexpected(`a whole number from 1 to ${max}`, value);
    return value;
  };
}

/** Validates a timeout. Zero or less means that the deadline has already passed; NaN counts as omitted. */
export function timeout(value: unknown): number | undefined {
  if (typeof value !== "number") {
    throw unexpected("a number of milliseconds, or Infinity for no limit", value);
  }
  if (Number.isNaN(value)) return undefined;
  return value > 0 ? value : bounds.durationMinMs;
}

/** Validates a duration of at most `maxMs`. */
export function durationUpTo(maxMs: number): Reader<number> {
  return (value) => {
    if (typeof value !== "number" || !(value >= bounds.durationMinMs && value <= maxMs)) {
      throw unexpected(`a number of milliseconds from ${bounds.durationMinMs} to ${maxMs}`, value);
    }
    return value;
  };
}

/** Validates that a duration is within the range allowed for settings. */
export const duration: Reader<number> = durationUpTo(bounds.durationMaxMs);

/** Like {@link duration}, but also accepts Infinity. */
export function durationOrInfinity(value: unknown): number {
  return value === Number.POSITIVE_INFINITY ? value : duration(value);
}

/** Validates that a string is one of the given choices. */
export function oneOf<const Word extends string>(...words: readonly Word[]): Reader<Word> {
  const expected = words.map((word) => JSON.stringify(word)).join(" or ");
  return (value) => {
    for (const word of words) if (value === word) return word;
    throw unexpected(expected, value);
  };
}

/** Validates a non-negative number, such as a weight or a load. */
export function fromZero(value: unknown): number {
  if (typeof value !== "number" || !(value >= 0 && value < Number.POSITIVE_INFINITY)) {
    throw unexpected("a finite, non-negative number", value);
  }
  return value;
}

/** Like {@link duration}, but also accepts 0, meaning no drain time or delay. */
export const durationOrZero: Reader<number> = (value) => (value === 0 ? 0 : duration(value));

/**
 * Validates a function, without checking its signature. Classes are rejected, since they cannot be called.
 */
export function callable<Given extends (...given: never[]) => unknown>(value: unknown): Given {
  if (!isCallable<Given>(value)) throw unexpected("a function", value);
  return value;
}

/**
 * Validates a synchronous callback. Async functions are rejected, because the promise would be mistaken for a
 * truthy result or a key.
 */
export function syncCallable<Given extends (...given: never[]) => unknown>(value: unknown): Given {
  const given = callable<Given>(value);
  if (Object.prototype.toString.call(given) !== "[object AsyncFunction]") return given;
  throw new BadArgument("expected a synchronous function, got an async one");
}

function isCallable<Given>(value: unknown): value is Given {
  if (typeof value !== "function") return false;
  const prototype = Object.getOwnPropertyDescriptor(value, "prototype");
  // Every class has a read-only prototype, but so do frozen functions and built-in ones such as Boolean.
  return prototype?.writable !== false || !isClass(value);
}

/**
 * Validates a listener and wraps it so that its errors become uncaught exceptions instead of interrupting the
 * caller. Its writes are fenced like those of the code that registers it.
 */
export function listener<Event>(value: unknown): (event: Event) => void {
  const given = inCurrentContext(callable<(event: Event) => void>(value));
  return (event) => {
    try {
      given(event);
    } catch (error) {
      throwUncaught(error);
    }
  };
}

/** Validates a record of at most `textsMax` strings. */
export function textsByName(textsMax: number): Reader<Record<string, string>> {
  return (value) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      throw unexpected("an object with string values", value);
    }
    const given = Object.entries(value);
    if (given.length > textsMax)
      throw new BadArgument(`too many strings: ${given.length} (at most ${textsMax})`);
    return Object.fromEntries(given.map(([name, each]) => [text(name), readAt(text, each, `.${name}`)]));
  };
}

/** Validates an AbortSignal, including one from another realm or library. */
export function abortSignal(value: unknown): AbortSignal {
  if (!isAbortSignal(value)) throw unexpected("an AbortSignal", value);
  return value;
}

function isAbortSignal(value: unknown): value is AbortSignal {
  return (
    typeof value === "object" &&
    value !== null &&
    "aborted" in value &&
    typeof value.aborted === "boolean" &&
    "addEventListener" in value &&
    typeof value.addEventListener === "function" &&
    "removeEventListener" in value &&
    typeof value.removeEventListener === "function"
  );
}

/** Returns a reader for an array of at most `itemsMax` items, each validated by `reader`. */
export function listOf<T>(reader: Reader<T>, itemsMax: number): Reader<T[]> {
  return (value) => {
    if (!Array.isArray(value)) throw unexpected("an array", value);
    const { length } = value;
    if (length > itemsMax)
      throw new BadArgument(`too many items: ${length} (at most ${itemsMax})`, { tooLarge: true });
    // Read by index, so that holes count as missing items and no custom iterator runs.
    return Array.from({ length }, (_, index) => readAt(reader, value[index], `[${index}]`));
  };
}

/** Validates a field or element of an argument, and adds its location to any BadArgument. */
export function readAt<T>(reader: Reader<T>, value: unknown, place: string): T {
  try {
    return reader(value);
  } catch (thrown) {
    throw badArgumentOf(thrown).at(place);
  }
}

/** Makes a validator accept undefined. */
export function optional<T>(reader: Reader<T>): Reader<T | undefined> {
  return (value) => (value === undefined ? undefined : reader(value));
}
