/**
 * Returns the IDs of the sessions and leases that clients in this process renew. Undefined if they are not all
 * known yet, because a client is waiting for one of `endpoints` to grant one.
 */
export function renewedLeases(endpoints: readonly string[]): ReadonlySet<number> | undefined {
  // See `pending-grants.ts` and `lease-keeper.ts` in the SDK.
  const pending = sharedBySdk<{ readonly endpoints: readonly string[] }>("pending-grants");
  const keepers = sharedBySdk<{ readonly leaseId: number }>("renewed-leases");
  // A client may call the host by another name.
  const ports = new Set(endpoints.map(portOf));
  if (pending.some((grant) => grant.endpoints.some((each) => ports.has(portOf(each))))) return undefined;
  return new Set(keepers.map(({ leaseId }) => leaseId));
}

function sharedBySdk<Item>(name: string): Item[] {
  return [...(Reflect.get(globalThis, Symbol.for(`quorate.${name}`)) ?? [])];
}

function portOf(endpoint: string): string {
  return endpoint.slice(endpoint.lastIndexOf(":"));
}
