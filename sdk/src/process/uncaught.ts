/** Makes the error of an application's listener an uncaught exception, without interrupting the caller. */
export function throwUncaught(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}
