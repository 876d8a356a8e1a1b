import { root } from "../../cli/cli-run.ts";
import { findEtcd } from "./etcd.ts";
import { startQuorate } from "./quorate.ts";
import { startSecuredQuorate } from "./secured-quorate.ts";
import type { Installed, SystemName } from "./system.ts";
import { findZooKeeper } from "./zookeeper.ts";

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
