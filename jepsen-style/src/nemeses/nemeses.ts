import type { ContainerCluster } from "../cluster/container-cluster.js";
import { bitRot } from "./bit-rot.js";
import { blackout } from "./blackout.js";
import { certificates } from "./certificates.js";
import { clientFaults } from "./clients.js";
import { clock } from "./clock.js";
import { connection } from "./connection.js";
import { corruption } from "./corruption.js";
import { disconnections } from "./disconnection.js";
import { disks } from "./disk.js";
import { drop } from "./drop.js";
import { kill } from "./kill.js";
import { membership } from "./membership.js";
import type { Nemesis } from "./nemesis.js";
import { partitions } from "./partition.js";
import { pause } from "./pause.js";
import { powerLoss } from "./power-loss.js";
import { rollingRestart } from "./rolling-restart.js";
import { slowNetwork } from "./slow-network.js";
import { transfer } from "./transfer.js";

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
