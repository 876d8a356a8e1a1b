import { describe, expect, it } from "vitest";
import { type AlignedLog, alignLog } from "./log-alignment.ts";

interface Position {
  readonly index: number;
  readonly term: number;
}

/** A log with entries of term 1, after `start` and up to `last`. */
function logOf(start: Position, last: number, announced: Position | undefined) {
  const resets: Position[] = [];
  const log: AlignedLog = {
    start: () => start,
    lastIndex: () => last,
    term: () => 1,
    missingUpTo: () => undefined,
    announcedInstall: () => announced,
    reset: (position) => resets.push(position),
  };
  return { log, resets };
}

const stateAt = (appliedIndex: number, appliedTerm: number) => ({ appliedIndex, appliedTerm });

describe("aligning log and state at startup", () => {
  it("accepts a log that contains the state's last applied entry", () => {
    const { log, resets } = logOf({ index: 2, term: 1 }, 9, undefined);
    alignLog(log, stateAt(5, 1));
    alignLog(log, stateAt(2, 1));
    expect(resets).toEqual([]);
  });

  it("repairs the log after a crash between snapshot installation and log reset", () => {
    const { log, resets } = logOf({ index: 0, term: 0 }, 9, { index: 20, term: 3 });
    alignLog(log, stateAt(20, 3));
    expect(resets).toEqual([{ index: 20, term: 3 }]);
  });

  it("rejects a log that starts after the state, or ends before it without an announced snapshot", () => {
    expect(() => alignLog(logOf({ index: 7, term: 1 }, 9, undefined).log, stateAt(5, 1))).toThrow(
      "begins after 7",
    );
    expect(() => alignLog(logOf({ index: 0, term: 0 }, 9, undefined).log, stateAt(20, 1))).toThrow(
      "ends at 9",
    );
    expect(() =>
      alignLog(logOf({ index: 0, term: 0 }, 9, { index: 19, term: 1 }).log, stateAt(20, 1)),
    ).toThrow("ends at 9");
    expect(() => alignLog(logOf({ index: 0, term: 0 }, 9, undefined).log, stateAt(5, 2))).toThrow(
      "a different entry",
    );
  });
});
