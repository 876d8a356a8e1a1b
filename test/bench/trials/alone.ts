import { type Figures, outcomeOf } from "../comparison/outcome.js";
import type { Trial } from "./trial.js";

/**
 * Defines a trial that measures only Quorate, against an absolute target. `run` reports each result through
 * `found`, so that a later failure does not lose it.
 */
export function alone(
  trial: Pick<Trial, "title" | "figures" | "seconds">,
  client: string,
  run: (found: (figures: Figures) => void, quick: boolean) => Promise<void>,
): Trial {
  return {
    ...trial,
    run: async (_, quick) => {
      const runs: Figures[] = [];
      const failure = await run((figures) => runs.push(figures), quick).then(
        () => undefined,
        (error: unknown) => String(error),
      );
      if (failure !== undefined) process.stderr.write(`${trial.title}: ${failure}\n`);
      return [outcomeOf(client, runs, failure)];
    },
  };
}
