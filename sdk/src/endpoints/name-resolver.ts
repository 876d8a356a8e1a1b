import { isIP } from "node:net";
import { formatAddress, hostOf, portOf } from "#common/address";
import { type Addresses, HostAddresses } from "./host-addresses.ts";

const hosts = new HostAddresses();

/**
 * Calls `listener` once with the endpoint's addresses, each as "IP:port". If the endpoint is such an address,
 * the call is synchronous. Returns a function that cancels it.
 */
export function resolveEndpoint(endpoint: string, listener: (addresses: Addresses) => void): () => void {
  const host = hostOf(endpoint);
  if (isIP(host) !== 0) {
    listener([endpoint]);
    return () => undefined;
  }
  const withPort = (ip: string): string => formatAddress({ host: ip, port: portOf(endpoint) });
  return hosts.resolve(host, (found) => listener("message" in found ? found : found.map(withPort)));
}

/** The gRPC target of an address. */
export function targetOf(address: string): string {
  return `ipv${isIP(hostOf(address))}:${address}`;
}

/** Starts DNS lookups for the endpoints' host names that have not been looked up yet. */
export function prefetchNames(endpoints: readonly string[]): void {
  for (const host of endpoints.map(hostOf)) if (isIP(host) === 0) hosts.prefetch(host);
}
