import type { Logger } from "pino";
import type { Raft } from "../../../raft/index.ts";
import type { MemberList } from "../member-list.ts";
import type { LeaderTracker } from "./leader-tracker.ts";
import { successorOf } from "./successor.ts";

/** The dependencies of `handOver`. */
export interface HandOverParts {
  readonly self: number;
  readonly raft: Raft;
  readonly memberList: Pick<MemberList, "priorityOf">;
  readonly leadership: LeaderTracker;
  readonly logger: Logger;
  /** Called when Raft has work to do. */
  readonly schedule: () => void;
  /** Milliseconds after which the node stops anyway. */
  readonly timeoutMs: number;
}

/**
 * Hands leadership over before a leader stops, so that nobody has to wait for an election. Resolves, within a
 * bounded time, to whether another node took over.
 */
export async function handOver(parts: HandOverParts): Promise<boolean> {
  const { self, raft, memberList, leadership, logger, schedule, timeoutMs } = parts;
  const successor = raft.leader === self ? successorOf(raft, (id) => memberList.priorityOf(id)) : undefined;
  if (successor === undefined || !raft.transferLeadership(successor).accepted) return false;
  await new Promise<void>((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      forget();
      resolve();
    };
    const timer = setTimeout(finish, timeoutMs);
    const forget = leadership.onChange(() => {
      // Wait until the new leader is known, so that clients can be redirected to it.
      if (raft.leader !== self && raft.leader !== 0) finish();
    });
    schedule();
  });
  const tookOver = raft.leader !== self && raft.leader !== 0;
  logger.info({ tookOver }, "handed leadership over before stopping");
  return tookOver;
}
