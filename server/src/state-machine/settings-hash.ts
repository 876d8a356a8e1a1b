import { hexOf, StateHash } from "./hash.js";
import { HistoryId } from "./history-id.js";
import { MemberTable } from "./members.js";
import { AgreedLimits } from "./space/agreed-limits.js";
import { QuotaTable } from "./space/quota.js";
import type { StateImage } from "./state-image.js";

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
