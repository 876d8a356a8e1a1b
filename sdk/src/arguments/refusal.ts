import { InvalidArgument, QuorateError, TooLarge } from "../errors/quorate-error.js";
import { shown } from "./shown.js";

/**
 * The longest argument location that a message shows in full. Locations in nested transactions can be long.
 */
const PLACE_UNITS_MAX = 120;

/**
 * An argument validation error. Its location is added while it propagates, so that valid arguments do not pay
 * for building it.
 */
export class Refusal extends Error {
  override readonly name = "Refusal";
  /** The location of the invalid value within the argument, such as `.then[0].value`. */
  readonly place: string;
  readonly problem: string;
  readonly tooLarge: boolean;

  constructor(problem: string, { place = "", tooLarge = false, cause }: RefusalOptions = {}) {
    super(problem, { cause });
    this.problem = problem;
    this.place = place;
    this.tooLarge = tooLarge;
  }

  /** Returns a copy with `place` prepended to its location. */
  at(place: string): Refusal {
    const { problem, tooLarge, cause } = this;
    return new Refusal(problem, { place: `${place}${this.place}`, tooLarge, cause });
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

interface RefusalOptions {
  readonly place?: string;
  readonly tooLarge?: boolean;
  readonly cause?: unknown;
}

/** Creates a validation error that states the expected and the actual value. */
export function unexpected(expected: string, value: unknown): Refusal {
  return new Refusal(`expected ${expected}, got ${shown(value)}`);
}

/**
 * Converts any error thrown during validation to a Refusal, including errors from the argument's getters and
 * proxy traps.
 */
export function refusalOf(thrown: unknown): Refusal {
  if (thrown instanceof Refusal) return thrown;
  if (thrown instanceof QuorateError) return new Refusal(thrown.message, { cause: thrown });
  return new Refusal("it cannot be read", { cause: thrown });
}
