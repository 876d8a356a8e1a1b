/** The tasks that can make an event-loop iteration slow. */
export const turnTasks = ["apply", "log", "state", "leases", "reads", "watches", "snapshots"] as const;

export type TurnTask = (typeof turnTasks)[number];

/**
 * Milliseconds spent in each task since the last reset. It is global, because the process has one event loop.
 */
const sharesMs = new Map<TurnTask, number>();

/** Runs `work` and attributes its duration to `task`. */
export function during<Result>(task: TurnTask, work: () => Result): Result {
  const beganMs = performance.now();
  try {
    return work();
  } finally {
    sharesMs.set(task, (sharesMs.get(task) ?? 0) + performance.now() - beganMs);
  }
}

/**
 * Returns the longest task since the last call and its duration in milliseconds, or undefined if none ran.
 */
export function takeLargestShare(): { readonly task: TurnTask; readonly ms: number } | undefined {
  let largest: { readonly task: TurnTask; readonly ms: number } | undefined;
  for (const [task, ms] of sharesMs) if (ms > (largest?.ms ?? 0)) largest = { task, ms };
  sharesMs.clear();
  return largest;
}
