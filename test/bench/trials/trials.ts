import { clientWait } from "./client-wait.js";
import { connections } from "./connections.js";
import { expiringKeys } from "./expiring-keys.js";
import { failover, partitioned } from "./failover.js";
import { fleet } from "./fleet.js";
import { growth } from "./growth.js";
import { idleClients } from "./idle-clients.js";
import { largeValues } from "./large-values.js";
import { overload } from "./overload.js";
import { resumedWatches } from "./resumed-watches.js";
import { sessions } from "./sessions.js";
import { storm } from "./storms.js";
import type { Trial } from "./trial.js";

/** All trials, in run order. Each starts its own clusters. */
export const trials = {
  "failover-kill": failover("kill"),
  "failover-stop": failover("stop"),
  "failover-freeze": failover("freeze"),
  "failover-partition": partitioned,
  "client-wait": clientWait,
  connections,
  "fleet-kill": fleet("SIGKILL"),
  "fleet-freeze": fleet("SIGSTOP"),
  "storm-restart": storm("restart"),
  "storm-kill": storm("kill"),
  sessions,
  "idle-clients": idleClients,
  overload: overload(2_000),
  "overload-unlimited": overload(Number.POSITIVE_INFINITY),
  growth,
  "large-values": largeValues,
  "resumed-watches": resumedWatches,
  "expiring-keys": expiringKeys,
} as const satisfies Readonly<Record<string, Trial>>;

export type TrialName = keyof typeof trials;
