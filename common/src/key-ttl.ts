/** The longest TTL of a key, in milliseconds: a leap year. */
export const KEY_TTL_MS_MAX = 366 * 86_400_000;

/** A shorter TTL is raised to this many milliseconds. */
export const KEY_TTL_MS_MIN = 1_000;
