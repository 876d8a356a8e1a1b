/**
 * How a client reaches the nodes. `test/proxies/model.ci.test.ts` checks this against real proxies.
 *
 * - `direct`.
 * - `name`: one name with the addresses of all nodes, in a fixed order, like a headless service.
 * - `balancer`: one address that chooses a node for each connection, like a Kubernetes Service.
 * - `twoBalancers`: two such addresses, which accept connections themselves, like HAProxy in TCP mode.
 * - `proxy`: one address that terminates HTTP/2 and chooses a node for each stream, like HAProxy in HTTP
 *   mode. It answers HTTP/2 pings itself, and keeps a stream open while its node hangs.
 * - `proxyPorts`: the same with a port for each node, which the nodes advertise, like the manual's nginx.
 */
export const paths = ["direct", "name", "balancer", "twoBalancers", "proxy", "proxyPorts"] as const;
export type Path = (typeof paths)[number];

/** The addresses that lead to all nodes. The nodes' own addresses stay reachable beside them. */
export const SHARED_ADDRESSES: readonly string[] = ["service:7400", "second-service:7400"];
export const NAME_OF_ALL_NODES = "nodes:7400";

export const hasSharedAddress = (path: Path): boolean =>
  path === "balancer" || path === "twoBalancers" || path === "proxy";

/** Returns the endpoints that a client on this path is given. */
export function endpointsOn(path: Path, nodes: readonly string[]): readonly string[] {
  if (hasSharedAddress(path)) return SHARED_ADDRESSES.slice(0, path === "twoBalancers" ? 2 : 1);
  return path === "name" ? [NAME_OF_ALL_NODES] : nodes;
}
