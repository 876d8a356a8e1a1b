import { InvalidArgument, QuorateError, TooLarge } from "../errors/quorate-error.ts";
import { shown } from "./shown.ts";

/**
 * The longest argument location that a message shows in full. Locations in nested transactions can be long.
 */
const PLACE_UNITS_MAX = 120;

/**
 * An argument validation error. Its location is added while it propagates, so that valid arguments do not pay
 * for building it.
 */
export class BadArgument extends Error {
  override readonly name = "BadArgument";
  /** The location of the invalid value within the argument, such as `.then[0].value`. */
  readonly place: string;
  readonly problem: string;
  readonly tooLarge: boolean;

  constructor(problem: string, { place = "", tooLarge = false, cause }: BadArgumentOptions = {}) {
    super(problem, { cause });
    this.problem = problem;
    this.place = place;
    this.tooLarge = tooLarge;
  }

  /** Returns a copy with `place` prepended to its location. */
  at(place: string): BadArgument {
    const { problem, tooLarge, cause } = this;
    return new BadArgument(problem, { place: `${place}${this.place}`, tooLarge, cause });
  }

  /** Builds the error to throw to the application. `call` is the name of the SDK method. */
  error(call: string): QuorateError {
    const { place, problem } = this;
    const short = place.length > PLACE_UNITS_MAX ? `${place.slice(0, 60)}…${place.slice(-40)}` : place;
    const message = `${call}: ${short}: ${problem}`;
    const options = { cause: this.cause };
    return this.tooLarge ? new TooLarge(message, options) : new InvalidArgument(message, options);
  }
}

interface BadArgumentOptions {
  readonly place?: string;
  readonly tooLarge?: boolean;
  readonly cause?: unknown;
}

/** Creates a validation error that states the expected and the actual value. */
export function unexpected(expected: string, value: unknown): BadArgument {
  return new BadArgument(`expected ${expected}, got ${shown(value)}`);
}

/**
 * Converts any error thrown during validation to a BadArgument, including errors from the argument's getters
 * and proxy traps.
 */
export function badArgumentOf(thrown: unknown): BadArgument {
  if (thrown instanceof BadArgument) return thrown;
  if (thrown instanceof QuorateError) return new BadArgument(thrown.message, { cause: thrown });
  return new BadArgument("it cannot be read", { cause: thrown });
}
