import { type Key, type StateMachine, subtreeStart, type Usage } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { isProblem, type Problem } from "../errors.ts";
import type { Client } from "../origin.ts";
import type { ReadPace } from "./read-pace.ts";

/** A subtree's usage at a revision. */
export interface SubtreeStat extends Usage {
  readonly kind: "subtree";
  /** The revision at which the keys were counted. */
  readonly revision: number;
}

/** The parts of a state machine that counting needs. */
type Counted = Pick<StateMachine, "measure" | "quota" | "revision">;

/**
 * Measures a subtree at a single revision that is no older than the call. A subtree with a quota has running
 * totals, which are returned immediately. Otherwise it is scanned, yielding to other work and other long
 * reads every few thousand keys. If the revision is compacted midway, the scan restarts at the current
 * revision, and fails with COMPACTED after a limited number of restarts. `machine` is called again after
 * every pause, since a snapshot may have replaced the state machine.
 */
export function statSubtree(
  machine: () => Counted,
  key: Key,
  done: (outcome: SubtreeStat | Problem) => void,
  pace: Pick<ReadPace, "run" | "runLater">,
  client?: Client,
  omitsRoot = false,
): void {
  const begin = (attempt: number): void =>
    countOnce(
      machine,
      key,
      (outcome) => {
        const again =
          isProblem(outcome) && outcome.code === "COMPACTED" && attempt < operationBounds.statAttemptsMax;
        if (again) begin(attempt + 1);
        else done(outcome);
      },
      pace,
      client,
      omitsRoot,
    );
  begin(1);
}

function countOnce(
  machine: () => Counted,
  key: Key,
  done: (outcome: SubtreeStat | Problem) => void,
  pace: Pick<ReadPace, "run" | "runLater">,
  client: Client | undefined,
  omitsRoot: boolean,
): void {
  const { revision } = machine();
  const quota = machine().quota(key);
  if (quota !== undefined && !omitsRoot) {
    done({ kind: "subtree", revision, keys: quota.keys, bytes: quota.bytes });
    return;
  }
  let keys = 0;
  let bytes = 0;
  const walk = (from: Key | undefined): void => {
    const part = machine().measure(key, revision, from, operationBounds.statKeysMax);
    if ("kind" in part) {
      done(part);
      return;
    }
    keys += part.keys;
    bytes += part.bytes;
    const { next } = part;
    if (next === undefined) done({ kind: "subtree", revision, keys, bytes });
    else pace.runLater(() => walk(next), done, client);
  };
  pace.run(() => walk(omitsRoot ? subtreeStart(key) : undefined), done, client);
}
