import { clientSideQueue, lockService } from "../apis/etcd-queue-protocols.ts";
import { etcdOwnership } from "./etcd-ownership.ts";
import { ownershipWorkload } from "./ownership.ts";

/** The ownership workload for locks. */
export const lockWorkload = ownershipWorkload({
  name: "lock",
  acquire: async (quorate, key, limits) => {
    const lock = await quorate.lock(key, limits);
    return { token: lock.token, lost: lock.signal, release: () => lock.release() };
  },
  etcdClient: etcdOwnership("lock", [lockService, clientSideQueue]),
});
