import { type Figures, type Outcome, outcomeOf } from "../comparison/outcome.ts";
import type { Installed } from "../systems/system.ts";
import type { Trial } from "./trial.ts";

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

/** Like `alone`, but also measures each baseline. `start` starts a cluster of the build that is measured. */
export function besideBaselines(
  trial: Pick<Trial, "title" | "figures" | "seconds">,
  client: string,
  run: (found: (figures: Figures) => void, quick: boolean, start: Installed["start"]) => Promise<void>,
): Trial {
  return {
    ...trial,
    run: async (systems, quick) => {
      const outcomes: Outcome<Figures>[] = [];
      const lastBuild = systems.findLastIndex(({ name }) => name === "quorate");
      for (const { name, start } of systems.slice(0, lastBuild + 1)) {
        if (name !== "quorate") outcomes.push({ unmeasured: "the trial has no clients for it" });
        else
          outcomes.push(...(await alone(trial, client, (found) => run(found, quick, start)).run([], quick)));
      }
      return outcomes;
    },
  };
}
