import { span } from "@quorate/common/format";
import { acquisitionRevision, type ListQueue } from "@quorate/common/recipes/lock-holders";
import { timeOfRevision } from "@quorate/common/timeline";
import type { ListOptions, Quorate } from "@quorate/sdk";
import { hasCode } from "../../errors/has-code.js";
import { type Contender, eachLimited, minRevisionFor } from "./contenders.js";

/** When a contender joined its queue, and when it acquired the lock; null if unknown or still waiting. */
export interface ContenderTimes {
  readonly queuedAt: string | null;
  readonly acquiredAt: string | null;
}

/** Adds the times to contenders that were read at `revision`, as far as the responding node knows them. */
export async function withTimes<Each extends Contender>(
  client: Quorate,
  contenders: readonly Each[],
  revision: number,
  options: ListOptions,
): Promise<(Each & ContenderTimes)[]> {
  // Older server versions do not record the times of revisions.
  const marks = await client.timeline().catch(() => []);
  const timeOf = (at: number): string | null => {
    if (at === 0) return null;
    // A revision after the last mark was applied since the node's last sample, a moment ago.
    const timeMs = at > (marks.at(-1)?.revision ?? at) ? Date.now() : timeOfRevision(marks, at);
    return timeMs === undefined ? null : new Date(timeMs).toISOString();
  };
  const list: ListQueue = (queue, page) =>
    client.list(queue, { ...options, ...minRevisionFor(options, revision), ...page, keysOnly: true });
  const unknown = (error: unknown): number => {
    if (hasCode(error, "COMPACTED")) return 0;
    throw error;
  };
  return eachLimited(contenders, async (each) => {
    const isKnowable = each.state === "holds" && marks.length > 0;
    const acquired = isKnowable
      ? await acquisitionRevision(each.entry.path, revision, list).catch(unknown)
      : 0;
    return { ...each, queuedAt: timeOf(each.token), acquiredAt: timeOf(acquired) };
  });
}

/** Says how long a contender has held the lock or, if that is unknown, how long ago it joined the queue. */
export function timeCell({ queuedAt, acquiredAt }: ContenderTimes): string {
  const since = (time: string): string => span(Date.now() - Date.parse(time));
  if (acquiredAt !== null) return `held for ${since(acquiredAt)}`;
  return queuedAt === null ? "-" : `queued ${since(queuedAt)} ago`;
}
