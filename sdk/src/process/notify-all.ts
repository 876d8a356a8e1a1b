/** Calls the currently registered listeners, skipping any that are removed during the iteration. */
export function notifyAll<Event>(listeners: ReadonlySet<(event: Event) => void>, event: Event): void {
  for (const listener of [...listeners]) if (listeners.has(listener)) listener(event);
}
