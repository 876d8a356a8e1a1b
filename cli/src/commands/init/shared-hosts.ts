import { join } from "node:path";
import { distinctHosts, hasHost, readHosts } from "../cert/hosts.ts";
import { hostsIn, LOCAL_HOSTS } from "../cert/kept-hosts.ts";
import { certificateFiles } from "../cert/node-certificates.ts";
import { nodesOf } from "./cluster-plan.ts";
import { ADMIN_FOLDER } from "./layout.ts";
import type { PlannedFolders } from "./node-folder.ts";

/**
 * Returns the names that belong to the whole cluster, such as a load balancer's: those in the plan, and any
 * that `cert node` has given to every one of several nodes.
 */
export function sharedHosts({ dir, plan }: PlannedFolders): string[] {
  const nodes = nodesOf(plan);
  const [first = [], ...others] = nodes.map(({ name }) =>
    certificateFiles(name, join(dir, ADMIN_FOLDER), join(dir, name)).flatMap(
      (file) => hostsIn(file, name).hosts,
    ),
  );
  const commonHosts = first.filter(
    (host) => others.length > 0 && others.every((hosts) => hasHost(hosts, host)),
  );
  const nodeHosts = readHosts(nodes.flatMap(({ name, peerAddress }) => [name, peerAddress])).hosts;
  return distinctHosts([...plan.hosts, ...distinctHosts(commonHosts, [...LOCAL_HOSTS, ...nodeHosts])]);
}
