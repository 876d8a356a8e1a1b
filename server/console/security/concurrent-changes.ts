/**
 * The polling interval for users, roles and tokens, which other administrators may change, in milliseconds.
 */
export const POLL_MS = 5_000;

/**
 * The error for a save that conflicts with a concurrent change. `now` describes the current state; undefined
 * if it was deleted.
 */
export function changedMeanwhile(name: string, now: readonly string[] | undefined): Error {
  const what = now === undefined ? `deleted ${name}` : `changed ${name} to: ${now.join("; ") || "nothing"}`;
  return new Error(`Nothing was saved, because another user ${what}. Save again to overwrite that change.`);
}
