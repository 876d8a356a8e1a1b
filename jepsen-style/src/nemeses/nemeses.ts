import type { ContainerCluster } from "../cluster/container-cluster.ts";
import { bitRot } from "./bit-rot.ts";
import { blackout } from "./blackout.ts";
import { certificates } from "./certificates.ts";
import { clientFaults } from "./clients.ts";
import { clock } from "./clock.ts";
import { connection } from "./connection.ts";
import { corruption } from "./corruption.ts";
import { disconnections } from "./disconnection.ts";
import { disks } from "./disk.ts";
import { drop } from "./drop.ts";
import { kill } from "./kill.ts";
import { membership } from "./membership.ts";
import type { Nemesis } from "./nemesis.ts";
import { partitions } from "./partition.ts";
import { pause } from "./pause.ts";
import { powerLoss } from "./power-loss.ts";
import { rollingRestart } from "./rolling-restart.ts";
import { slowNetwork } from "./slow-network.ts";
import { transfer } from "./transfer.ts";

/** Every nemesis. */
export const NEMESES: readonly Nemesis[] = [
  kill,
  pause,
  ...partitions,
  blackout,
  connection,
  drop,
  slowNetwork,
  transfer,
  membership,
  rollingRestart,
  ...disks,
  powerLoss,
  bitRot,
  clock,
  certificates,
  corruption,
  ...clientFaults,
];

/** The nemeses for containers, with the same names as in {@link NEMESES}. */
export const CONTAINER_NEMESES: readonly Nemesis<ContainerCluster>[] = [
  kill,
  pause,
  ...disconnections,
  transfer,
  membership,
  rollingRestart,
  ...clientFaults,
];
