import { StateKeeper } from "../../../server/src/node/state/state-keeper.js";
import { InvariantViolation } from "../../../server/src/raft/invariant.js";
import { type Applied, type Command, loaded, StateMachine } from "../../../server/src/state-machine/index.js";
import type { Process } from "../world/process.js";
import { currentProcess } from "../world/world.js";

type ApplyListener = (
  process: Process,
  index: number,
  commands: readonly Command[],
  outcome: Applied,
  machine: StateMachine,
) => void;

/** Hash of the state restored or installed from a snapshot in this step. */
export const restored: { hash: string | undefined } = { hash: undefined };

const plainRestore = StateMachine.restore;
StateMachine.restore = (...given): StateMachine => {
  const machine = plainRestore(...given);
  restored.hash = machine.hash;
  return machine;
};

const revisions = new WeakMap<Process, number>();

/** Returns the revision of a server's state, or undefined if it has not applied or received anything yet. */
export function revisionAt(process: Process): number | undefined {
  return revisions.get(process);
}

const plainPrepare = StateKeeper.prototype.prepareInstall;
StateKeeper.prototype.prepareInstall = async function (this: StateKeeper, ...given): Promise<() => void> {
  const install = await plainPrepare.apply(this, given);
  return () => {
    install();
    restored.hash = this.machine.hash;
    revisions.set(currentProcess(), this.machine.revision);
  };
};

const plainBegin = StateMachine.prototype.begin;

/**
 * Reports each entry once a state machine has fully applied it. Reading the state between the steps of an
 * entry would block a real node until the entry is finished, so the simulator treats it as a fatal error.
 */
export function observeApply(told: ApplyListener): void {
  StateMachine.prototype.begin = function (this: StateMachine, ...given): ReturnType<StateMachine["begin"]> {
    const [index, term, commands, configuration] = given;
    // Pass `true` so that every node computes the results, even with no client waiting. The checkers compare
    // them.
    const entry = plainBegin.call(this, index, term, commands, configuration, true);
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
      revisions.set(currentProcess(), this.revision);
      // Load the previous values now, because the node may discard them before the checkers read them.
      const changes = outcome.changes.map((change) => ({
        ...change,
        previous: change.previous && loaded(change.previous),
      }));
      told(currentProcess(), index, commands, { ...outcome, changes }, this);
      return outcome;
    };
    return entry;
  };
}
