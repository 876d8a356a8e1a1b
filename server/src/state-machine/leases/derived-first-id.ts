import { Digest, LEASE_TAG } from "../hash.ts";
import { FIRST_LEASE_ID_MAX, FIRST_LEASE_ID_MIN } from "../limits.ts";

/** Derives the first generated lease ID of a history from random texts. Must be the same on every node. */
export function firstLeaseIdFrom(texts: readonly string[]): number {
  const digest = new Digest();
  digest.start(LEASE_TAG);
  for (const text of texts) digest.text(text);
  digest.finish();
  const random = (digest.a >>> 11) * 2 ** 32 + (digest.b >>> 0);
  return FIRST_LEASE_ID_MIN + (random % (FIRST_LEASE_ID_MAX - FIRST_LEASE_ID_MIN));
}
