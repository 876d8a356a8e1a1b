/**
 * Replaces the global `performance` in the bundle. The built-in one also loads Node.js's performance
 * observers, which takes longer than parsing the command line.
 */
export const performance = {
  /** Monotonic milliseconds since an arbitrary origin. */
  now(): number {
    const [seconds, nanoseconds] = process.hrtime();
    return seconds * 1_000 + nanoseconds / 1_000_000;
  },
};
