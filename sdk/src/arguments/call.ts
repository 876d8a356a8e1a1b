import { BadArgument } from "./bad-argument.ts";
import type { OptionReader } from "./option-reader.ts";
import { type Reader, readAt } from "./readers.ts";
import { shown } from "./shown.ts";

/** An argument's name, and the reader that validates it. */
export interface Argument<T> {
  readonly name: string;
  readonly reader: Reader<T>;
}

type Arguments<Values extends readonly unknown[]> = {
  readonly [Index in keyof Values]: Argument<Values[Index]>;
};

/**
 * Validates all arguments of one call. Throws InvalidArgument or TooLarge, naming the first bad one. Pass on
 * everything that the caller gave: a surplus argument must be rejected, not silently ignored.
 */
export interface Call<Values extends readonly unknown[]> {
  (...given: readonly unknown[]): Values;
  readonly parameters: Arguments<Values>;
}

/** Creates the argument validator for a method, given its name and its parameters in order. */
export function call<Values extends readonly unknown[]>(
  name: string,
  ...parameters: Arguments<Values>
): Call<Values>;
export function call(name: string, ...parameters: readonly Argument<unknown>[]): Call<readonly unknown[]> {
  const take = (...given: readonly unknown[]): unknown[] => {
    try {
      if (given.length > parameters.length) rejectSurplus(parameters, given);
      return parameters.map((each, index) => readAt(each.reader, given[index], each.name));
    } catch (thrown) {
      throw thrown instanceof BadArgument ? thrown.error(name) : thrown;
    }
  };
  return Object.assign(take, { parameters });
}

function rejectSurplus(parameters: readonly Argument<unknown>[], given: readonly unknown[]): void {
  const index = given.findIndex((each, at) => at >= parameters.length && each !== undefined);
  if (index < 0) return;
  const taken = parameters.map((each) => each.name).join(", ") || "nothing";
  throw new BadArgument(
    `too many arguments: the call takes ${taken}, but also got ${shown(given[index], { fields: true })}`,
    {
      place: `argument ${index + 1}`,
    },
  );
}

export function argument<T>(name: string, reader: Reader<T>): Argument<T> {
  return { name, reader };
}

/** Defines the trailing options parameter of a call. */
export function options<T>(reader: OptionReader<T>): Argument<T> {
  return { name: "options", reader };
}
