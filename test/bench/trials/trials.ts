import { clientWait } from "./client-wait.ts";
import { connections } from "./connections.ts";
import { expiringKeys } from "./expiring-keys.ts";
import { failover, partitioned } from "./failover.ts";
import { fleet } from "./fleet.ts";
import { growth } from "./growth.ts";
import { idleClients } from "./idle-clients.ts";
import { largeValues } from "./large-values.ts";
import { overload } from "./overload.ts";
import { resumedWatches } from "./resumed-watches.ts";
import { sessions } from "./sessions.ts";
import { storm } from "./storms.ts";
import type { Trial } from "./trial.ts";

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
