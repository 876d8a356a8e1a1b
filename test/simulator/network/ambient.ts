import type { Network } from "./network.ts";

let network: Network | undefined;

/** Returns the network of the current simulation. */
export function currentNetwork(): Network {
  if (network === undefined) throw new Error("no simulation is running");
  return network;
}

export function setCurrentNetwork(next: Network | undefined): void {
  network = next;
}
