/** Resolves when `end` is aborted. If the second signal is aborted first, rejects with its reason. */
export async function onceAborted(end: AbortSignal, failure: AbortSignal): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    if (end.aborted) resolve();
    if (failure.aborted) reject(failure.reason);
    end.addEventListener("abort", () => resolve(), { once: true });
    failure.addEventListener("abort", () => reject(failure.reason), { once: true });
  });
}
