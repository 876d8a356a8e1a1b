import { StateKeeper } from "../../../server/src/node/state/state-keeper.ts";
import { InvariantViolation } from "../../../server/src/raft/invariant.ts";
import { type Applied, type Command, loaded, StateMachine } from "../../../server/src/state-machine/index.ts";
import { after, intercept } from "../method-observer.ts";
import type { Process } from "../world/process.ts";
import { currentProcess } from "../world/world.ts";

type ApplyListener = (
  process: Process,
  index: number,
  commands: readonly Command[],
  outcome: Applied,
  machine: StateMachine,
) => void;

/** Hash of the state restored or installed from a snapshot in this step. */
export const restored: { hash: string | undefined } = { hash: undefined };

after(StateMachine, "restore", (_class, _given, machine) => {
  restored.hash = machine.hash;
});

const revisions = new WeakMap<Process, number>();

/** Returns the revision of a server's state, or undefined if it has not applied or received anything yet. */
export function revisionAt(process: Process): number | undefined {
  return revisions.get(process);
}

intercept(StateKeeper.prototype, "prepareInstall", async ({ instance: keeper, proceed }) => {
  const install = await proceed();
  return () => {
    install();
    restored.hash = keeper.machine.hash;
    revisions.set(currentProcess(), keeper.machine.revision);
  };
});

let told: ApplyListener = () => undefined;

/**
 * Reports each entry once a state machine has fully applied it. Reading the state between the steps of an
 * entry would block a real node until the entry is finished, so the simulator treats it as a fatal error.
 */
export function observeApply(listener: ApplyListener): void {
  told = listener;
}

intercept(StateMachine.prototype, "begin", ({ instance: machine, given, proceed }) => {
  const [index, , commands] = given;
  // Every node computes the results, even with no client waiting, because the checkers compare them.
  given[4] = true;
  const entry = proceed();
  const plainStep = entry.step.bind(entry);
  const plainFinish = entry.finish.bind(entry);
  let isPart = false;
  let reader: Error | undefined;
  entry.finish = () => {
    if (isPart)
      reader ??= new InvariantViolation(`the state was read while entry ${index} was applied in part`);
    return plainFinish();
  };
  entry.step = () => {
    const outcome = plainStep();
    isPart = outcome === undefined;
    if (outcome === undefined) return undefined;
    if (reader !== undefined) throw reader;
    revisions.set(currentProcess(), machine.revision);
    // Load the previous values now, because the node may discard them before the checkers read them.
    const changes = outcome.changes.map((change) => ({
      ...change,
      previous: change.previous && loaded(change.previous),
    }));
    told(currentProcess(), index, commands, { ...outcome, changes }, machine);
    return outcome;
  };
  return entry;
});
