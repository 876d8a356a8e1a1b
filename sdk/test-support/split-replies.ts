import type { WatchEvents, WatchInitial } from "#proto";

// The server splits a watch's replies only at about a megabyte. These functions split small ones in the same way.

/** Splits a page of initial entries into pages of at most `entriesMax`. */
export function splitInitial(page: WatchInitial, entriesMax: number): WatchInitial[] {
  if (page.entries.length <= entriesMax) return [page];
  const first = { ...page, entries: page.entries.slice(0, entriesMax), more: true };
  return [first, ...splitInitial({ ...page, entries: page.entries.slice(entriesMax) }, entriesMax)];
}

/** Splits a reply into replies of at most `eventsMax` events, each from one revision. */
export function splitEvents(reply: WatchEvents, eventsMax: number): WatchEvents[] {
  if (reply.events.length <= eventsMax) return [reply];
  const revision = reply.events[0]?.entry?.modRevision ?? 0n;
  const events = reply.events.slice(0, eventsMax).filter(({ entry }) => entry?.modRevision === revision);
  const rest = reply.events.slice(events.length);
  const more = rest[0]?.entry?.modRevision === revision;
  const first = { ...reply, events, more, revision: more ? revision - 1n : revision };
  return [first, ...splitEvents({ ...reply, events: rest }, eventsMax)];
}
