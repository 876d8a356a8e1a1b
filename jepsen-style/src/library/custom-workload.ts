import type { Quorate } from "#sdk";
import type { ModelChoice } from "../checks/model-choice.ts";
import type { ModelName } from "../checks/model-names.ts";
import type { NondeterministicModel } from "../models/custom-model.ts";
import type { Random } from "../random/seeded-random.ts";
import type { AttemptOptions, Invocation } from "./attempt.ts";

/** The exports of a custom workload module, as in `quorate-jepsen run --workload ./mine.mjs`. */
export interface CustomWorkload extends AttemptOptions {
  /** The model against which the history is checked. */
  readonly model: ModelName | ModelChoice | NondeterministicModel;
  /**
   * Chooses a client's next operation. `random` is derived from the run's seed, and `--keys` sets the length
   * of `keys`.
   */
  next(context: {
    readonly random: Random;
    readonly keys: readonly string[];
    readonly client: number;
  }): Invocation;
  /**
   * Performs an operation and returns its output. When client faults are injected, this runs in a different
   * process from `next`.
   */
  perform(quorate: Quorate, operation: Invocation, signal: AbortSignal): unknown;
  /** Functions that must each succeed at least once, or else the verdict is `unknown`. */
  readonly functions?: readonly string[];
}
