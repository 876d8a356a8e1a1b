/**
 * The time and the TTL of a change share the columns `put` and `user` of its row, so that formats 10 and 11
 * have the same columns.
 *
 * `put` is the kind of change, plus `HAS_TTL`, plus the time multiplied by `TIME_FACTOR`. With `HAS_TTL`,
 * `user` begins with the TTL, a slash and the deadline if there is one, and a space.
 */

/** The kinds of change. The row of a `LARGE_PUT` has a reference in place of the value. */
export const DELETE = 0;
export const PUT = 1;
export const LARGE_PUT = 2;

const HAS_TTL = 4;
const TIME_FACTOR = 8;

export function putColumn(kind: number, timeMs: number | undefined, ttlMs: number | undefined): number {
  return kind + (ttlMs === undefined ? 0 : HAS_TTL) + TIME_FACTOR * (timeMs ?? 0);
}

export function userColumn(user: string, ttlMs: number | undefined, deadlineMs: number | undefined): string {
  if (ttlMs === undefined) return user;
  return deadlineMs === undefined ? `${ttlMs} ${user}` : `${ttlMs}/${deadlineMs} ${user}`;
}

export function kindIn(put: number): number {
  return put % HAS_TTL;
}

export function timeIn(put: number): number | undefined {
  return Math.floor(put / TIME_FACTOR) || undefined;
}

export function ttlIn(put: number, user: string): number | undefined {
  return hasTtl(put) ? Number.parseInt(user, 10) : undefined;
}

export function deadlineIn(put: number, user: string): number | undefined {
  return hasTtl(put) ? Number(/^\d+\/(\d+)/.exec(user)?.[1]) || undefined : undefined;
}

export function userIn(put: number, user: string): string {
  return hasTtl(put) ? user.slice(user.indexOf(" ") + 1) : user;
}

function hasTtl(put: number): boolean {
  return put % TIME_FACTOR >= HAS_TTL;
}
