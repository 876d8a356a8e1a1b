import { createHash } from "node:crypto";
import { administratorsIn, type SavedAuthRecord, savedAuthRecord } from "#common/backup/auth-records";
import type { Quorate } from "#sdk";
import type { GlobalOptions } from "../../arguments/global-options.ts";

/** What keeps the token of a restoring administrator valid. */
export interface KeptToken {
  /** What to restore besides the backup's records. Empty if the backup has the token already. */
  readonly records: readonly string[];
  /** Whether the cluster has no other user, token or password, which the restore could replace. */
  readonly isOnlyCredential: boolean;
}

/**
 * Finds out how the caller's token can outlast the restore of a backup's users. Resolves to undefined if it
 * cannot, or if the caller has other credentials.
 */
export async function keepOwnToken(
  client: Quorate,
  { token }: GlobalOptions,
  backedUp: readonly string[],
): Promise<KeptToken | undefined> {
  if (token === undefined) return undefined;
  const { enabled, administrator } = await client.auth.whoAmI();
  if (!enabled || !administrator) return undefined;
  const secret = typeof token === "string" ? token : token();
  const { records } = await client.auth.save();
  return keepToken(createHash("sha256").update(secret).digest("hex"), records, backedUp);
}

/**
 * Moves the token with this hash from a cluster's records to the backup's administrator of the same name, if
 * there is one. The restored users and their permissions stay those of the backup.
 */
export function keepToken(
  hash: string,
  currentLines: readonly string[],
  backedUpLines: readonly string[],
): KeptToken | undefined {
  const [current, backedUp] = [parse(currentLines), parse(backedUpLines)];
  const isOwn = ({ kind, name }: SavedAuthRecord): boolean => kind === "token" && name === hash;
  const own = current.find(isOwn);
  if (own?.kind !== "token" || !administratorsIn(backedUp).has(own.record.user)) return undefined;
  const isOwner = ({ kind, name }: SavedAuthRecord): boolean => kind === "user" && name === own.record.user;
  const namesake = backedUp.find(isOwner);
  if (namesake?.kind !== "user") return undefined;
  const moved = { auth: "token", name: hash, record: { ...own.record, userId: namesake.record.id } };
  return {
    records: backedUp.some(isOwn) ? [] : [JSON.stringify(moved)],
    isOnlyCredential: current.every((each) => each.kind === "role" || isOwn(each) || isOwner(each)),
  };
}

function parse(lines: readonly string[]): SavedAuthRecord[] {
  return lines.flatMap((line) => savedAuthRecord(line) ?? []);
}
