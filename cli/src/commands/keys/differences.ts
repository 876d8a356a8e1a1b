import type { Entry, Quorate } from "@quorate/sdk";
import { valueLine } from "../../output/entry.js";
import type { ExportedKey } from "./exported-key.js";

/** An exported key that is missing from the cluster or has a different value in it. */
export interface Difference extends ExportedKey {
  /** Its entry in the cluster. */
  readonly present: Entry | undefined;
}

/** Finds the exported keys that have a different value in the cluster, or are attached to a lease in it. */
export async function differences(client: Quorate, keys: readonly ExportedKey[]): Promise<Difference[]> {
  const found = await Promise.all(
    keys.map(async (key): Promise<Difference> => ({ ...key, present: await client.get(key.key) })),
  );
  return found.filter(
    ({ value, present }) =>
      present === undefined || present.lease !== 0 || Buffer.compare(value, present.value) !== 0,
  );
}

/** Formats a difference as the old and the new value. */
export function differenceLine({ key, value, present }: Difference): string {
  return present === undefined
    ? `+ ${key}: ${valueLine(value)}\n`
    : `~ ${key}: ${valueLine(present.value)} -> ${valueLine(value)}\n`;
}
