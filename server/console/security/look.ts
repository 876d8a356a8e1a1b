/** Milliseconds between polls at users, roles and tokens, which other administrators change, too. */
export const POLL_MS = 5_000;

/** Refuses a save, since what it would replace is `now` by now; undefined if that was deleted. */
export function changedMeanwhile(name: string, now: readonly string[] | undefined): Error {
  const what = now === undefined ? `deleted ${name}` : `changed ${name} to: ${now.join("; ") || "nothing"}`;
  return new Error(`Nothing was saved, because another user ${what}. Save again to overwrite that change.`);
}
