import { hexOf, StateHash } from "./hash.ts";
import { HistoryId } from "./history-id.ts";
import { MemberTable } from "./members.ts";
import { AgreedLimits } from "./space/agreed-limits.ts";
import { QuotaTable } from "./space/quota.ts";
import type { StateImage } from "./state-image.ts";

/** The cluster-wide settings in a state. */
export type Settings = Pick<StateImage, "members" | "quotas" | "limits" | "historyId">;

/** Hashes everything in these tables that the state hash covers. */
export function hashOfSettings({ members, quotas, limits, historyId = "" }: Settings): string {
  const hash = new StateHash();
  new MemberTable(hash).restore(members);
  new QuotaTable(hash).restore(quotas);
  if (limits !== undefined) new AgreedLimits(hash).restore(limits);
  if (historyId !== "") new HistoryId(hash).restore(historyId);
  return hexOf(hash.a, hash.b);
}
