import { root } from "../../cli/cli-run.js";
import { findEtcd } from "./etcd.js";
import { startQuorate } from "./quorate.js";
import { startSecuredQuorate } from "./secured-quorate.js";
import type { Installed, SystemName } from "./system.js";
import { findZooKeeper } from "./zookeeper.js";

/** Finds each system on this machine. Throws with advice when it is not installed. */
export const findSystem: Readonly<Record<SystemName, () => Promise<Installed>>> = {
  quorate: async () => ({
    name: "quorate",
    title: "Quorate",
    start: startQuorate,
    startSecured: () => startSecuredQuorate(root),
  }),
  etcd: findEtcd,
  zookeeper: findZooKeeper,
};
