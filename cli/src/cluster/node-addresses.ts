import { formatAddress, hostOf, portOf } from "#common/address";
import { isLoopbackHost } from "#common/loopback";

/** Whether only its own machine can reach `host:port`. */
export function isLoopback(address: string): boolean {
  return isLoopbackHost(hostOf(address));
}

/**
 * Derives a node's other addresses using the default port layout: the client port is the peer port minus one,
 * and the HTTP port is the peer port plus one.
 */
export function adjacentAddresses(peerAddress: string): { readonly client: string; readonly http: string } {
  return { client: shifted(peerAddress, -1), http: shifted(peerAddress, 1) };
}

/** The URL of a node's HTTP port, which by default is its client port plus two. */
export function httpUrlOf(endpoint: string): string {
  return `http://${shifted(endpoint, 2)}/`;
}

function shifted(address: string, ports: number): string {
  return formatAddress({ host: hostOf(address), port: portOf(address) + ports });
}
