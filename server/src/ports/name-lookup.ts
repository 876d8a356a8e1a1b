import dns from "node:dns";
import { isIP } from "node:net";
import { hostOf } from "#common/address";
import type { Lookup } from "../transport/dialling.ts";

/** Resolves the host of an address with the system's resolver; undefined for an IP address. */
export function lookupOf(address: string): Lookup | undefined {
  const host = hostOf(address);
  if (isIP(host) !== 0) return undefined;
  return async () => (await dns.promises.lookup(host, { all: true })).map((found) => found.address);
}
