/**
 * An incremental computation, which yields wherever its caller may do other work. A {@link StepBudget} sets
 * the amount of work per step.
 */
export type Steps<Done> = Generator<undefined, Done>;

/** Runs the remaining steps to completion. */
export function finish<Done>(steps: Steps<Done>): Done {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
