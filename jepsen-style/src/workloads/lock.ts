import { clientSideQueue, lockService } from "../apis/etcd-queue-protocols.js";
import { etcdOwnership } from "./etcd-ownership.js";
import { ownershipWorkload } from "./ownership.js";

/** The ownership workload for locks. */
export const lockWorkload = ownershipWorkload({
  name: "lock",
  acquire: async (quorate, key, limits) => {
    const lock = await quorate.lock(key, limits);
    return { token: lock.token, lost: lock.signal, release: () => lock.release() };
  },
  etcdClient: etcdOwnership("lock", [lockService, clientSideQueue]),
});
