import type { Edit, Mutation, Promised } from "./mutation.ts";

const QUEUE = "server/src/node/durability/log-queue.ts";
const LOG = "server/src/raft/log.ts";

function simulated(name: string, wrong: string, violates: readonly Promised[], ...edits: Edit[]): Mutation {
  return { name, wrong, violates, edits };
}

/** An edit that sends messages of one kind after the log write but before its sync. */
function sentAfterWrite(kind: string): Edit {
  const find = 'during("log", () => log.commit(group, done));';
  const send = `this.#parts.send(group.messages.filter(({ message }) => message.kind === "${kind}"));`;
  return { file: QUEUE, find, replace: `${find}\n${send}` };
}

/** Bugs in the window between a log write and the completion of its sync. */
export const groupCommitMutations: readonly Mutation[] = [
  simulated(
    "acknowledged-during-sync",
    "a follower acknowledges entries that are written, but not synced",
    ["DUR", "LC"],
    sentAfterWrite("appendEntriesResult"),
  ),
  simulated(
    "vote-granted-during-sync",
    "a node grants a vote that is written, but not synced",
    ["ES", "MONO"],
    sentAfterWrite("requestVoteResult"),
  ),
  simulated(
    "own-vote-counted-during-sync",
    "a candidate requests votes, and so can win, before its own vote is synced",
    ["ES", "MONO"],
    sentAfterWrite("requestVote"),
  ),
  simulated(
    "committed-during-sync",
    "Raft is told that entries are durable when their sync begins",
    ["DUR", "LC"],
    {
      file: QUEUE,
      find: "this.#syncing = group;",
      replace: "this.#syncing = group;\nfor (const end of group.ends) this.#parts.raft.persisted(end);",
    },
  ),
  simulated(
    "applied-during-sync",
    "a node applies committed entries that its own log may still lose",
    ["DUR"],
    { file: LOG, find: "< Math.min(this.committed, this.persisted)", replace: "< this.committed" },
    {
      file: LOG,
      find: "Math.min(this.committed, this.persisted), bytesMax",
      replace: "this.committed, bytesMax",
    },
  ),
  simulated(
    "acknowledged-with-earlier-group",
    "a message waits for the running sync, and not for that of its own entries",
    ["DUR", "LC", "MONO"],
    { file: QUEUE, find: ": this.#groups.at(-1);", replace: ": this.#groups[0];" },
  ),
];
