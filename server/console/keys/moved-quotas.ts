import { isInside } from "#common/key-paths";
import type { Rights } from "../api/messages.ts";
import { call } from "../api/request.ts";
import type { Quota } from "./set-quota.tsx";

/** The quotas at and below a path. */
export async function quotasAt(path: string): Promise<Quota[]> {
  const { quotas = [] } = await call<{ quotas?: readonly Quota[] }>("quotas");
  return quotas.filter((quota) => isInside(quota.path, path));
}

/** Throws an Error that says what to do, unless the quotas below `from` can follow its keys to `to`. */
export async function checkQuotasCanMove(quotas: readonly Quota[], from: string, to: string): Promise<void> {
  if (quotas.length === 0) return;
  const rights = await Promise.all([from, to].map((path) => call<Rights>("rights", { path })));
  if (!rights.every(({ quota }) => quota)) {
    throw new Error(
      `The keys would lose their quota, because you may not set quotas on both paths. Ask an administrator to rename ${from}.`,
    );
  }
  const targets = new Set(quotas.map(({ path }) => to + path.slice(from.length)));
  const taken = (await quotasAt(to)).find(({ path }) => targets.has(path));
  if (taken !== undefined) throw new Error(`${taken.path} has a quota too. Remove one of the two first.`);
}

/** Moves quotas from below one path to below another. It is safe to repeat. */
export async function moveQuotas(quotas: readonly Quota[], from: string, to: string): Promise<void> {
  for (const { path, keysMax, bytesMax } of quotas) {
    await call("Space/setQuota", { path: to + path.slice(from.length), keysMax, bytesMax });
    await call("Space/setQuota", { path });
  }
}
