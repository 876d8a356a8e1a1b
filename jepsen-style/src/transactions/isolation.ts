/** The isolation levels, weakest first. Each forbids all that the ones before it forbid. */
export const ISOLATION_LEVELS = [
  "read-committed",
  "snapshot",
  "serializable",
  "strict-serializable",
] as const;

/** One of {@link ISOLATION_LEVELS}. */
export type Isolation = (typeof ISOLATION_LEVELS)[number];

/** Whether `level` is at least as strong as `other`. */
export function includes(level: Isolation, other: Isolation): boolean {
  return ISOLATION_LEVELS.indexOf(level) >= ISOLATION_LEVELS.indexOf(other);
}
