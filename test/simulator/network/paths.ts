/**
 * How a client reaches the nodes. `test/proxies/model.ci.test.ts` checks this against real proxies.
 *
 * - `direct`.
 * - `balancer`: one address that chooses a node for each connection, like HAProxy in TCP mode.
 * - `proxy`: one address that terminates HTTP/2 and chooses a node for each stream, like HAProxy in HTTP
 *   mode. It answers HTTP/2 pings itself, and keeps a stream open while its node hangs.
 * - `proxyPorts`: the same with a port for each node, which the nodes advertise, like the manual's nginx.
 */
export const paths = ["direct", "balancer", "proxy", "proxyPorts"] as const;
export type Path = (typeof paths)[number];

/** The address of all nodes on the paths that have one. The nodes' own addresses stay reachable there. */
export const SHARED_ADDRESS = "service:7400";

export const hasSharedAddress = (path: Path): boolean => path === "balancer" || path === "proxy";
