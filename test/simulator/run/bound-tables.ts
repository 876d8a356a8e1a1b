import { apiBounds } from "../../../server/src/api/bounds.js";
import { backupBounds } from "../../../server/src/backup/bounds.js";
import { bounds } from "../../../server/src/bounds.js";
import { nodeBounds } from "../../../server/src/node/bounds.js";
import { observabilityBounds } from "../../../server/src/observability/bounds.js";
import { operationBounds } from "../../../server/src/operations/bounds.js";
import { portBounds } from "../../../server/src/ports/bounds.js";
import { storageBounds } from "../../../server/src/storage/bounds.js";
import { transportBounds } from "../../../server/src/transport/bounds.js";

/** The server's tables of fixed limits: the shared one, and each directory's own. */
export const boundTables = [
  bounds,
  apiBounds,
  backupBounds,
  nodeBounds,
  observabilityBounds,
  operationBounds,
  portBounds,
  storageBounds,
  transportBounds,
] as const;

/** A copy of all these limits, as they are in production. No name occurs in two tables. */
export const productionBounds = {
  ...bounds,
  ...apiBounds,
  ...backupBounds,
  ...nodeBounds,
  ...observabilityBounds,
  ...operationBounds,
  ...portBounds,
  ...storageBounds,
  ...transportBounds,
};
