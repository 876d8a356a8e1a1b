import type { Process } from "../world/process.ts";
import { currentProcess, currentWorld } from "../world/world.ts";

/** Runs `work` in another process, and settles in the current one. */
export function inProcess<Result>(process: Process, work: () => Promise<Result>): Promise<Result> {
  const caller = currentProcess();
  if (process === caller) return work();
  const world = currentWorld();
  return new Promise((resolve, reject) => {
    world.soon(process, "is called", () => {
      work().then(
        (result) => world.soon(caller, "has a result", () => resolve(result)),
        (error: unknown) => world.soon(caller, "has an error", () => reject(error)),
      );
    });
  });
}
