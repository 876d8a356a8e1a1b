import { apiBounds } from "../../../server/src/api/bounds.ts";
import { backupBounds } from "../../../server/src/backup/bounds.ts";
import { bounds } from "../../../server/src/bounds.ts";
import { nodeBounds } from "../../../server/src/node/bounds.ts";
import { observabilityBounds } from "../../../server/src/observability/bounds.ts";
import { operationBounds } from "../../../server/src/operations/bounds.ts";
import { portBounds } from "../../../server/src/ports/bounds.ts";
import { storageBounds } from "../../../server/src/storage/bounds.ts";
import { transportBounds } from "../../../server/src/transport/bounds.ts";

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
