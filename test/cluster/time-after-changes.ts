import type { Quorate } from "@quorate/sdk";
import { eventually } from "../eventually.js";

/** Returns an ISO 8601 time that a single node's timeline maps to a revision after all changes so far. */
export async function timeAfterAllChanges(quorate: Quorate): Promise<string> {
  const { revision } = await quorate.status();
  let timeMs = 0;
  await eventually(async () => {
    const last = (await quorate.timeline()).at(-1);
    timeMs = last?.timeMs ?? 0;
    return last?.revision === revision;
  }, "the node to sample its revision");
  return new Date(timeMs).toISOString();
}
