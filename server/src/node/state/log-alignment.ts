import type { StateMachine } from "../../state-machine/index.ts";
import { CorruptData } from "../../storage/errors.ts";
import type { LogStore } from "../../storage/log/log-store.ts";

/** The part of the log store needed to align the log with the state. */
export type AlignedLog = Pick<
  LogStore,
  "start" | "lastIndex" | "term" | "missingUpTo" | "announcedInstall" | "cut" | "reset"
>;

/**
 * Aligns the log with the state: a crash between installing a snapshot and resetting the log leaves a log
 * that ends before the state. This is accepted only if the log announced that snapshot. Otherwise the log has
 * lost entries, and with them this node's votes and acknowledgements.
 *
 * Entries that are missing at the beginning are not needed if the state has them, so the log is cut there.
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
  const announced = log.announcedInstall();
  const missing = log.missingUpTo();
  if (missing !== undefined && missing >= appliedIndex) {
    // After a snapshot, only the missing entry could tell whether the later ones follow the state.
    if (missing > appliedIndex || announced?.index === appliedIndex) {
      throw new CorruptData(
        `the log should begin after entry ${start.index} but its oldest segment begins after ${missing}, and the state is at index ${appliedIndex}: a segment is missing or truncated`,
      );
    }
    log.cut({ index: appliedIndex, term: appliedTerm });
    return;
  }
  const reaches = log.lastIndex() >= appliedIndex;
  const term = start.index === appliedIndex ? start.term : reaches ? log.term(appliedIndex) : undefined;
  if (term === appliedTerm) {
    // The start needs a term, and the first entry that is left is the first whose term is known.
    if (missing !== undefined) log.cut({ index: missing + 1, term: log.term(missing + 1) });
    return;
  }
  if (announced?.index !== appliedIndex || announced.term !== appliedTerm) {
    throw new CorruptData(
      `the state is at index ${appliedIndex} but the log ends at ${log.lastIndex()} or has a different entry there: part of the log is missing`,
    );
  }
  log.reset(announced);
}
