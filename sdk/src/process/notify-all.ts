/** Calls the present listeners, except any that an earlier one unsubscribes meanwhile. */
export function notifyAll<Event>(listeners: ReadonlySet<(event: Event) => void>, event: Event): void {
  for (const listener of [...listeners]) if (listeners.has(listener)) listener(event);
}
