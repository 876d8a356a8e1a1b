import type { KnownMember } from "../node/members/member-list.ts";
import { parseListenAddress } from "../options/addresses.ts";
import { ConfigurationError } from "../options/configuration-error.ts";
import { RequestError } from "./errors.ts";

/**
 * A member's current peer address. Its own record may be outdated, since the member updates it only if it
 * learns of the address change.
 */
export function peerAddressOf({ address, readdressed, record }: KnownMember): string {
  return readdressed === true ? address : (record?.peerAddress ?? address);
}

/** @throws RequestError for an invalid peer address. */
export function checkPeerAddress(peerAddress: string): void {
  try {
    parseListenAddress(peerAddress, "the peer address", 7401);
  } catch (error) {
    if (error instanceof ConfigurationError) throw new RequestError("INVALID_ARGUMENT", error.message);
    throw error;
  }
}
