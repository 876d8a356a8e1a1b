import { clientSideQueue, electionService } from "../apis/etcd-queue-protocols.ts";
import { etcdOwnership } from "./etcd-ownership.ts";
import { ownershipWorkload } from "./ownership.ts";

/** The ownership workload for leader elections. */
export const electionWorkload = ownershipWorkload({
  name: "election",
  acquire: async (quorate, key, limits) => {
    const leadership = await quorate.campaign(key, "candidate", limits);
    return { token: leadership.token, lost: leadership.signal, release: () => leadership.resign() };
  },
  etcdClient: etcdOwnership("election", [electionService, clientSideQueue]),
});
