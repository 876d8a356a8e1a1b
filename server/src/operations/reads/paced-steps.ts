import type { Steps } from "../../state-machine/index.ts";
import { errorOf } from "../errors.ts";
import type { Client } from "../origin.ts";
import type { ReadPace } from "./read-pace.ts";

/**
 * Runs work in steps: the first immediately, and the rest in later event-loop iterations, scheduled with
 * other reads.
 * @throws RequestError if the node stops or the client cancels first.
 */
export async function runPaced<Result>(
  steps: Steps<Result>,
  pace: Pick<ReadPace, "runLater">,
  client?: Client,
): Promise<Result> {
  const first = steps.next();
  if (first.done) return first.value;
  return await new Promise<Result>((resolve, reject) => {
    const advance = (): void => {
      try {
        const step = steps.next();
        if (step.done) resolve(step.value);
        else later();
      } catch (thrown) {
        reject(thrown);
      }
    };
    const later = (): void => pace.runLater(advance, (failure) => reject(errorOf(failure)), client);
    later();
  });
}
