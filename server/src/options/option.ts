import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { parseDuration, parseSize } from "#common/units";
import { ConfigurationError } from "./configuration-error.ts";

/** A default that is derived from other options or from the environment. */
export interface DerivedDefault {
  /** The default, as the help shows it. */
  readonly description: string;
  /** Computes the default. `textOf` returns another option's given or default text. */
  readonly derive: (textOf: (name: string) => string) => string;
}

/** The fields common to all option definitions. */
interface Description {
  /** A one-line description for the help, without a final period. */
  readonly help: string;
  /** Guidance for the documentation: how to choose a value, and the reasons for the default and bounds. */
  readonly advice?: string;
  /** The default value; undefined if the option is required. */
  readonly default: string | DerivedDefault | undefined;
}

/**
 * Defines a server option. Its flag, environment variable, configuration file key, validation, help text and
 * row in `docs/reference/options.md` are all derived from this.
 */
export interface Option<Value> extends Description {
  /** A description of the allowed values; undefined if any text is allowed. */
  readonly allowed: string | undefined;
  /** Whether the flag stands alone on the command line, where it means `true`. */
  readonly isSwitch?: true;
  /**
   * Parses the option's value.
   * @throws ConfigurationError that names `flag` and describes the allowed values.
   */
  readonly read: (text: string, flag: string) => Value;
}

/** Returns an option's flag and configuration file name, such as `space-bytes-max` for `spaceBytesMax`. */
export function optionName(property: string): string {
  return property.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Returns an option's environment variable, such as `QUORATE_SPACE_BYTES_MAX` for `space-bytes-max`. */
export function environmentVariable(name: string): string {
  return `QUORATE_${name.toUpperCase().replaceAll("-", "_")}`;
}

/** Defines a string option. */
export function text(description: Description): Option<string> {
  return { ...description, allowed: undefined, read: (given) => given };
}

/**
 * An option that names a file or folder. `~/` expands to the home folder even without a shell, and
 * `wordsForNone` mean no path. An existing file with the literal name takes precedence.
 */
export function path(description: Description, wordsForNone: readonly string[] = []): Option<string> {
  const read = (given: string): string => {
    if (existsSync(given)) return given;
    if (wordsForNone.includes(given)) return "";
    return given.startsWith("~/") ? `${homedir()}${given.slice(1)}` : given;
  };
  return { ...description, allowed: undefined, read };
}

/** An optional {@link path} that the node creates. Words that mean "none" in YAML or JSON disable it. */
export function optionalOutput(description: Description): Option<string> {
  return path(description, ["~", "null", "false"]);
}

/** Defines an option that is parsed by `read`. `allowed` describes its format. */
export function structured<Value>(
  description: Description & Pick<Option<Value>, "allowed" | "read">,
): Option<Value> {
  return description;
}

/** Defines an option with a fixed set of values. */
export function choice<Choice extends string>(
  choices: readonly Choice[],
  description: Description,
): Option<Choice> {
  const allowed = choices.join(", ");
  return {
    ...description,
    allowed,
    read: (given, flag) => {
      const chosen = choices.find((each) => each === given.toLowerCase());
      if (chosen === undefined)
        throw new ConfigurationError(`${flag} must be one of ${allowed}; got "${given}"`);
      return chosen;
    },
  };
}

/** Defines an option that is off by default, and whose flag needs no value. */
export function toggle(description: Omit<Description, "default">): Option<boolean> {
  const word = choice(["true", "false", "on", "off"], { ...description, default: "false" });
  const read = (given: string, flag: string): boolean => ["true", "on"].includes(word.read(given, flag));
  return { ...word, isSwitch: true, read };
}

/** The bounds of a {@link integer}, in its unit. */
interface NumberBounds {
  /** "" for a plain number. */
  readonly unit: "" | "ms" | "bytes" | "entries" | "revisions" | "backups" | "requests";
  readonly default: number | DerivedDefault;
  readonly min: number;
  /** Undefined if there is no maximum. */
  readonly max?: number;
  /** Whether 0 is accepted and means unlimited. */
  readonly zeroIsUnbounded?: boolean;
}

/** Defines an integer option with bounds. */
export function integer(
  description: Omit<Description, "default"> & { readonly advice: string } & NumberBounds,
): Option<number> {
  const { unit, min, max = Number.MAX_SAFE_INTEGER, zeroIsUnbounded = false } = description;
  const isOpenEnded = max === Number.MAX_SAFE_INTEGER;
  const range = isOpenEnded ? `${min} or more` : `${min} to ${max}`;
  const must = isOpenEnded
    ? `${zeroIsUnbounded ? "0 for no limit, or " : ""}a whole number of at least ${min}`
    : `between ${min} and ${max}`;
  return {
    help: description.help,
    advice: description.advice,
    default: typeof description.default === "number" ? String(description.default) : description.default,
    allowed: `${range}${unit === "" ? "" : ` ${unit}`}${zeroIsUnbounded ? ", or 0 for no limit" : ""}`,
    read: (given, flag) => {
      const value = parseQuantity(given, unit);
      if (zeroIsUnbounded && value === 0) return value;
      if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
      const form = Number.isNaN(value) ? (forms[unit] ?? "") : "";
      throw new ConfigurationError(`${flag} must be ${must}${form}; got ${given}`);
    },
  };
}

/** The formats accepted for each unit, in addition to a plain number. */
const forms: Partial<Record<NumberBounds["unit"], string>> = {
  bytes: " (bytes, or with a unit as in 8MiB or 2GB)",
  ms: " (milliseconds, or with a unit as in 90s or 1m30s)",
};

/** Parses a plain number, or a duration or size if the option has that unit. NaN if invalid. */
function parseQuantity(text: string, unit: string): number {
  const withUnit = unit === "ms" ? parseDuration(text) : unit === "bytes" ? parseSize(text) : undefined;
  return withUnit ?? (text.trim() === "" ? Number.NaN : Number(text));
}
