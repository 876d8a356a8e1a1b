/** Exit codes of the simulator's commands. */
export const EXIT_CODES = {
  ok: 0,
  /** An invariant was violated or, when testing mutations, one was not caught. */
  violated: 1,
  /** The run did not reach the minimum activity counts, so it is inconclusive. */
  missedFloors: 2,
  /** The arguments are invalid, or the simulation itself failed. */
  unusable: 3,
} as const;

/** Returns a validator that requires each given option to be an integer no lower than its minimum. */
export function wholeNumbers(
  least: Readonly<Record<string, number>>,
): (given: Readonly<Record<string, unknown>>) => true {
  return (given) => {
    for (const [option, floor] of Object.entries(least)) {
      const value = given[option];
      if (value === undefined || (Number.isSafeInteger(value) && Number(value) >= floor)) continue;
      throw new Error(`--${option} takes a whole number, ${floor} or more`);
    }
    return true;
  };
}

/** Exits on invalid arguments, or on any error other than an invariant violation. */
export function fail(message: string | undefined, error?: Error): never {
  console.error(error?.message ?? message);
  console.error("--help says what can be given");
  process.exit(EXIT_CODES.unusable);
}
