import { requireDiskSupport } from "./disk-support.ts";
import { openLog } from "./log/open-log.ts";
import type { NodeStorage } from "./node-storage.ts";
import { rebuildIfOld } from "./old-data/state-rebuild.ts";
import { ThreadedState } from "./state/threaded-state.ts";

/** The production storage: a segmented log, and the state in SQLite. */
export const diskStorage: NodeStorage = {
  requireSupport: requireDiskSupport,
  openLog,
  openState: (file, report) => ThreadedState.open(file, report),
  upgradeState: rebuildIfOld,
};
