/**
 * What shell completion offers for an argument: paths of keys, names of members, ids of leases, contexts, or
 * files.
 */
export type Completes = "key" | "member" | "lease" | "context" | "file";

/** A positional argument. */
export interface Positional {
  /** A short description for the help. */
  readonly describe: string;
  /** Whether the argument is required. */
  readonly required?: true;
  /** Whether it consumes all remaining words. Only the last positional argument may do so. */
  readonly repeated?: true;
  /** The value used when the argument is omitted. */
  readonly default?: string;
  /** The allowed values. If omitted, any value is allowed. */
  readonly choices?: readonly string[];
  readonly completes?: Completes;
  /** Whether it names a directory, and so may end with a slash: always, or only with `--recursive`. */
  readonly directory?: true | "if recursive";
}

/**
 * The definition of an option. The flag is derived from its key: `ifModRevision` becomes `--if-mod-revision`.
 */
export interface Option {
  readonly type: "boolean" | "string";
  /** The single-letter alias, such as `r` for `-r`. */
  readonly short?: string;
  /** The placeholder for its value in the help. */
  readonly value?: string;
  /** The allowed values. If omitted, any value is allowed. */
  readonly choices?: readonly string[];
  /** Whether it may be given several times. */
  readonly multiple?: true;
  readonly default?: string;
  /** How the help describes a default that is determined only after the command line is parsed. */
  readonly usual?: string;
  /** A short description for the help. */
  readonly describe: string;
  readonly completes?: Completes;
}

/** The positional arguments of a command, in order. */
export type Positionals = Readonly<Record<string, Positional>>;
/** The options of a command. */
export type Options = Readonly<Record<string, Option>>;

/** The parsed value of a positional argument or an option. */
export type ArgumentValue = string | boolean | readonly string[] | undefined;

type PositionalValue<P extends Positional> = P extends { repeated: true }
  ? readonly string[]
  : P extends { required: true } | { default: string }
    ? string
    : string | undefined;

type OptionValue<O extends Option> = O extends { type: "boolean" }
  ? boolean
  : O extends { multiple: true }
    ? readonly string[] | undefined
    :
        | (O extends { choices: readonly (infer Choice)[] } ? Choice : string)
        | (O extends { default: string } ? never : undefined);

/** The arguments as the command receives them. */
export type ArgumentsOf<P extends Positionals, O extends Options> = {
  readonly [Name in keyof P]: PositionalValue<P[Name]>;
} & { readonly [Name in keyof O]: OptionValue<O[Name]> };

/**
 * Converts an option key to its flag name without leading dashes: `ifModRevision` becomes `if-mod-revision`.
 */
export function flagOf(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/**
 * Removes a trailing slash: `/app/` becomes `/app`. A key that is not a path, such as `etcd:app/`, keeps its
 * slash.
 */
export function withoutSlash(path: string): string {
  return path.replace(/^(\/.*[^/])\/$/s, "$1");
}
