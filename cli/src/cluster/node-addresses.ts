import { isLoopbackHost } from "@quorate/common/loopback";

/** Returns the host of `host:port`. An IPv6 address keeps its brackets. */
export function hostOf(address: string): string {
  return address.replace(/:\d+$/, "");
}

/** Returns the port of `host:port`. */
export function portOf(address: string): number {
  return Number(/:(\d+)$/.exec(address)?.[1]);
}

/** Whether only its own machine can reach `host:port`. */
export function isLoopback(address: string): boolean {
  return isLoopbackHost(hostOf(address));
}

/**
 * Derives a node's other addresses using the default port layout: the client port is the peer port minus one,
 * and the HTTP port is the peer port plus one.
 */
export function adjacentAddresses(peerAddress: string): { readonly client: string; readonly http: string } {
  const host = hostOf(peerAddress);
  const port = portOf(peerAddress);
  return { client: `${host}:${port - 1}`, http: `${host}:${port + 1}` };
}

/** The URL of a node's HTTP port, which by default is its client port plus two. */
export function httpUrlOf(endpoint: string): string {
  return `http://${hostOf(endpoint)}:${portOf(endpoint) + 2}/`;
}
