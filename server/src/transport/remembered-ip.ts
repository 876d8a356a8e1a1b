import { isUnknownHost, withHost } from "./dial-targets.ts";
import type { Dialling, Lookup } from "./dialling.ts";
import { discover } from "./enrollment-calls.ts";

/** Milliseconds after which DNS counts as down. A lookup that works takes a few. */
const DNS_DOWN_MS = 1_000;

/**
 * Decides whether this process may dial a peer at the IP address where an earlier process on its data
 * directory last reached it, and returns that address if so. `ips` lists it first, and then the one before.
 *
 * The address lets a restarted node skip stale DNS caches. But a copy of the directory remembers it too, and
 * would introduce itself to the original cluster as the member's next start. So something must confirm that
 * this process runs in the same installation:
 *
 * - with a scope, the node at the address must have the same scope;
 * - without one, DNS must return an address that the peer has had, or be down.
 */
export async function confirmedIp(
  address: string,
  ips: readonly string[],
  scope: string,
  dialling: Dialling,
): Promise<string | undefined> {
  const [ip] = ips;
  const { lookup } = dialling(address);
  if (ip === undefined || lookup === undefined) return undefined;
  if (scope === "") return (await isConfirmedByDns(lookup, ips)) ? ip : undefined;
  const found = await discover(address, dialling, withHost(address, ip)).catch(() => undefined);
  return found?.scope === scope ? ip : undefined;
}

function isConfirmedByDns(lookup: Lookup, ips: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(true), DNS_DOWN_MS);
    lookup()
      .then(
        (resolved) => resolve(resolved.some((ip) => ips.includes(ip))),
        (error: unknown) => resolve(!isUnknownHost(error)),
      )
      .finally(() => clearTimeout(timer));
  });
}
