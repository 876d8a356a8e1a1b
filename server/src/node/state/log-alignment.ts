import type { StateMachine } from "../../state-machine/index.js";
import { CorruptData } from "../../storage/errors.js";
import type { LogStore } from "../../storage/log/log-store.js";

/** The part of the log store needed to align the log with the state. */
export type AlignedLog = Pick<LogStore, "start" | "lastIndex" | "term" | "announcedInstall" | "reset">;

/**
 * Aligns the log with the state: a crash between installing a snapshot and resetting the log leaves a log
 * that ends before the state. This is accepted only if the log announced that snapshot. Otherwise the log has
 * lost entries, and with them this node's votes and acknowledgements.
 * @throws CorruptData when a part of the log is missing.
 */
export function alignLog(
  log: AlignedLog,
  { appliedIndex, appliedTerm }: Pick<StateMachine, "appliedIndex" | "appliedTerm">,
): void {
  const start = log.start();
  if (start.index > appliedIndex) {
    throw new CorruptData(
      `the state is at index ${appliedIndex} but the log begins after ${start.index}: part of the data is missing`,
    );
  }
  const reaches = log.lastIndex() >= appliedIndex;
  const term = start.index === appliedIndex ? start.term : reaches ? log.term(appliedIndex) : undefined;
  if (term === appliedTerm) return;
  const announced = log.announcedInstall();
  if (announced?.index !== appliedIndex || announced.term !== appliedTerm) {
    throw new CorruptData(
      `the state is at index ${appliedIndex} but the log ends at ${log.lastIndex()} or has a different entry there: part of the log is missing`,
    );
  }
  log.reset(announced);
}
