import { ConfigurationError } from "./configuration-error.ts";
import { type Option, optionName } from "./option.ts";
import { type OperatorOptions, optionDefinitions } from "./server-options.ts";

/** The raw value of an option, and its source. */
export interface Given {
  readonly text: string;
  /** The value's source; absent for the command line. */
  readonly source?: string;
}

/** All options, by name. */
export const optionsByName: ReadonlyMap<string, Option<unknown>> = new Map(
  Object.entries(optionDefinitions).map(([property, option]) => [optionName(property), option]),
);

/**
 * Resolves every option to its value from `given`, or to its default.
 * @throws ConfigurationError that describes the invalid value and where it came from.
 */
export function optionValues(given: (name: string) => Given | undefined): OperatorOptions {
  const textOf = (name: string): string => {
    const byDefault = optionsByName.get(name)?.default;
    const text = given(name)?.text ?? (typeof byDefault === "object" ? byDefault.derive(textOf) : byDefault);
    if (text === undefined) throw new ConfigurationError(`--${name} is missing`);
    return text;
  };
  const read = (name: string, option: Option<unknown>): unknown => {
    try {
      return option.read(textOf(name), `--${name}`);
    } catch (error) {
      const source = given(name)?.source;
      if (!(error instanceof ConfigurationError) || source === undefined) throw error;
      throw new ConfigurationError(`${error.message} (from ${source})`, { cause: error });
    }
  };
  return Object.fromEntries(
    Object.entries(optionDefinitions).map(([property, option]) => [
      property,
      read(optionName(property), option),
    ]),
    // The cast is safe, since each value was parsed by its own option's definition. `fromEntries` loses that
    // type.
  ) as OperatorOptions;
}
