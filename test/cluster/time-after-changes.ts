import type { Quorate } from "#sdk";
import { eventually } from "../eventually.ts";

/** Returns an ISO 8601 time that is not before any change so far, and is before every later one. */
export async function timeAfterAllChanges(quorate: Quorate): Promise<string> {
  const timeMs = (await quorate.timeline()).at(-1)?.timeMs ?? 0;
  await eventually(() => Date.now() > timeMs, "the clock to pass the last change");
  return new Date(timeMs).toISOString();
}
