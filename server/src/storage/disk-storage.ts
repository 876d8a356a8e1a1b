import { requireDiskSupport } from "./disk-support.js";
import { openLog } from "./log/open-log.js";
import type { NodeStorage } from "./node-storage.js";
import { rebuildIfOld } from "./old-data/state-rebuild.js";
import { ThreadedState } from "./state/threaded-state.js";

/** The production storage: a segmented log, and the state in SQLite. */
export const diskStorage: NodeStorage = {
  requireSupport: requireDiskSupport,
  openLog,
  openState: (file, report) => ThreadedState.open(file, report),
  upgradeState: rebuildIfOld,
};
