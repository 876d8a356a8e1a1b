/** Yields to other work, and resolves in the next iteration of the event loop. */
export async function nextTurn(): Promise<void> {
  await new Promise<void>((resolve) => {
    setImmediate(resolve);
  });
}
