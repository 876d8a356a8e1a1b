import { Handle } from "../process/handle.ts";
import { BadArgument, unexpected } from "./bad-argument.ts";
import { type Reader, readAt } from "./readers.ts";
import { unknownOption } from "./unknown-option.ts";

/** A validator for each option. Omitting one, even for an optional option, is a compile error. */
export type OptionReaders<Options> = { readonly [Name in keyof Options]-?: Reader<Options[Name]> };

/** A validator for an options object, which also exposes the option names. */
export interface OptionReader<Options> extends Reader<Options> {
  readonly readers: OptionReaders<Options>;
}

/** What to write instead of an option that is valid elsewhere, by its name. */
export type Misplaced = ReadonlyMap<string, string>;

/**
 * Validates an options object; undefined means no options. Rejects unknown names, because the call would not
 * do what its caller asked for. Also rejects objects that are not options, such as an AbortSignal, or a
 * `Lock`, whose signal would be used while its fence was ignored.
 */
export function optionsOf<Options extends object>(
  readers: OptionReaders<Options>,
  misplaced?: Misplaced,
): OptionReader<Options>;
export function optionsOf(
  readers: Readonly<Record<string, Reader<unknown>>>,
  misplaced?: Misplaced,
): OptionReader<object> {
  const known = new Map(Object.entries(readers));
  const read = (value: unknown): object => {
    const taken: Record<string, unknown> = {};
    if (value === undefined) return taken;
    for (const [name, each] of isPlainObject(value) ? Object.entries(value) : inherited(value, known)) {
      const reader = known.get(name);
      if (reader === undefined) throw unknownOption(name, [...known.keys()], misplaced?.get(name));
      if (each !== undefined || "isCondition" in reader) taken[name] = readAt(reader, each, `.${name}`);
    }
    return taken;
  };
  return Object.assign(read, { readers });
}

/**
 * Validates an option that makes a write conditional. Other options count as omitted if they are undefined,
 * but a condition is undefined when a key or a lock is missing, which is when it matters most.
 */
export function condition<T>(reader: Reader<T>, advice: string): Reader<T> {
  const read = (value: unknown): T => {
    if (value === undefined) throw new BadArgument(`undefined would make the write unconditional: ${advice}`);
    return reader(value);
  };
  return Object.assign(read, { isCondition: true });
}

/** Adds cross-field validation to an options reader. `check` throws a BadArgument for a bad combination. */
export function consistent<Options extends object>(
  reader: OptionReader<Options>,
  check: (options: Options) => void,
): OptionReader<Options> {
  const read = (value: unknown): Options => {
    const options = reader(value);
    check(options);
    return options;
  };
  return Object.assign(read, { readers: reader.readers });
}

/** Validates each of these fields of an object, and ignores any others. */
export function fieldsOf<Fields extends object>(readers: OptionReaders<Fields>): OptionReader<Fields>;
export function fieldsOf(readers: Readonly<Record<string, Reader<unknown>>>): OptionReader<object> {
  const known = Object.entries(readers);
  const expected = `an object with ${known.map(([name]) => name).join(", ")}`;
  const read = (value: unknown): object => {
    if (typeof value !== "object" || value === null) throw unexpected(expected, value);
    const taken: Record<string, unknown> = {};
    for (const [name, reader] of known) taken[name] = readAt(reader, fieldOf(value, name), `.${name}`);
    return taken;
  };
  return Object.assign(read, { readers });
}

/** Reads a property, including inherited getters. Returns undefined if it does not exist. */
function fieldOf(value: object, name: string): unknown {
  return Reflect.get(value, name);
}

/**
 * Whether the value is a plain object, including one from another realm: its prototype is null or has no
 * prototype itself.
 */
function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Reads the options from a class instance, including inherited properties. */
function inherited(value: unknown, known: ReadonlyMap<string, unknown>): [name: string, value: unknown][] {
  if (typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Handle)) {
    const names = [...known.keys()].filter((name) => name in value);
    const unknown = Object.keys(value).filter((name) => !known.has(name));
    if (names.length > 0) return [...unknown, ...names].map((name) => [name, Reflect.get(value, name)]);
  }
  const isOwnership = typeof value === "object" && value !== null && "token" in value && "key" in value;
  throw unexpected(`a plain object of options${isOwnership ? ", such as { fence: … }" : ""}`, value);
}
