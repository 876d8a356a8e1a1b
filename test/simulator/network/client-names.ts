import { currentProcess } from "../world/world.ts";
import { currentNetwork } from "./ambient.ts";
import { NAME_OF_ALL_NODES } from "./paths.ts";

// Replaces the SDK's name resolver. The simulated network routes by host name, so those serve as addresses.

export function resolveEndpoint(
  endpoint: string,
  listener: (addresses: readonly string[]) => void,
): () => void {
  const proxy =
    endpoint === NAME_OF_ALL_NODES ? currentNetwork().proxyOf?.(currentProcess().host) : undefined;
  listener(proxy?.nodes ?? [endpoint]);
  return () => undefined;
}

export const targetOf = (address: string): string => address;
export function prefetchNames(): void {}
