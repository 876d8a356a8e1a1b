import type { Mutation } from "./mutation.ts";

const core = "server/src/raft/core.ts";
const earlyCampaigns = "server/src/raft/early-campaigns.ts";
const election = "server/src/raft/election.ts";
const log = "server/src/raft/log.ts";
const step = "server/src/raft/step.ts";

/** Bugs in voting and term handling. */
export const electionMutations: readonly Mutation[] = [
  {
    name: "vote-sent-before-durable",
    wrong: "an answer to a request for a vote leaves before term and vote are on disk",
    violates: ["ES", "MONO"],
    edits: [
      {
        file: core,
        find: `      case "timeoutNow":
        this.messages.push({ to, message });`,
        replace: `      case "timeoutNow":
      case "requestVoteResult":
        this.messages.push({ to, message });`,
      },
    ],
  },
  {
    name: "vote-never-durable",
    wrong: "term and vote are not written to disk at all",
    violates: ["ES", "MONO"],
    edits: [
      {
        file: "server/src/node/durability/log-queue.ts",
        find: "log.commit(group, done)",
        replace: "log.commit({ ...group, hardState: undefined }, done)",
      },
    ],
  },
  {
    name: "vote-of-older-term-counted",
    wrong: "an answer to a request for a vote in an older term counts in the present one",
    violates: ["ES"],
    theme: "elections",
    edits: [
      {
        file: step,
        find: `    case "requestVoteResult":
    case "timeoutNow":
      return;`,
        replace: `    case "requestVoteResult":
      return handleRequestVoteResult(core, from, message);
    case "timeoutNow":
      return;`,
      },
      { file: election, find: "  if (result.term !== requestedTerm) return;\n", replace: "" },
    ],
  },
  {
    name: "vote-counted-twice",
    wrong: "the same answer, received twice, counts as two votes",
    violates: ["ES"],
    theme: "elections",
    edits: [
      {
        file: election,
        find: "  raft.votes.set(from, result.granted);",
        replace:
          "  if (raft.votes.get(from) && result.granted) raft.votes.set(-raft.votes.size, true);\n  raft.votes.set(from, result.granted);",
      },
      {
        file: election,
        find: "  if (granted >= quorum) {",
        replace:
          "  granted = [...raft.votes.values()].filter((vote) => vote).length;\n  if (granted >= quorum) {",
      },
    ],
  },
  {
    name: "up-to-date-check-missing",
    wrong: "a vote is given whatever the candidate's log holds",
    violates: ["LC", "SMS", "DUR"],
    edits: [
      {
        file: log,
        find: "return lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.lastIndex);",
        replace: "return lastTerm >= 0 && ownTerm >= 0;",
      },
    ],
  },
  {
    name: "up-to-date-by-index-only",
    wrong: "a candidate's log is compared by its length, not by the term of its last entry",
    violates: ["LC", "SMS", "DUR"],
    theme: "elections",
    edits: [
      {
        file: log,
        find: "return lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.lastIndex);",
        replace: "return lastIndex >= this.lastIndex;",
      },
    ],
  },
  {
    name: "leader-votes-in-own-term",
    wrong: "whoever has voted for itself also votes for another in the same term",
    violates: ["ES", "MONO"],
    edits: [
      {
        file: election,
        find: "const free = raft.vote === from || (raft.vote === 0 && raft.leader === 0);",
        replace:
          "const free = raft.vote === from || raft.vote === raft.config.id || (raft.vote === 0 && raft.leader === 0);",
      },
      {
        file: core,
        find: "      this.vote === 0 || this.vote === candidate,\n",
        replace: "      true,\n",
      },
    ],
  },
  {
    name: "vote-granted-without-own-evidence",
    wrong: "whoever asks is believed that the leader is gone, though this node hears it",
    violates: ["CALM"],
    edits: [
      {
        file: election,
        find: "  return raft.leader !== 0 && !raft.early.isLeaderGone && raft.ticksSinceElection <",
        replace: "  return raft.leader !== 0 && raft.ticksSinceElection < 0 *",
      },
    ],
  },
  {
    name: "early-campaigns-without-end",
    wrong: "a node whose connections with the leader were closed campaigns before its time again and again",
    violates: ["CALM"],
    edits: [{ file: earlyCampaigns, find: "if (this.#left > 0) this.#left--;", replace: "" }],
  },
  {
    name: "no-step-down-on-higher-term",
    wrong: "a reply of a higher term does not end a leadership",
    violates: ["MONO"],
    edits: [
      {
        file: step,
        find: "if (message.term > core.term && !hasProspectiveTerm(message)) {",
        replace:
          'if (core.role === "leader" && message.term > core.term && message.kind.endsWith("Result")) return;\n  if (message.term > core.term && !hasProspectiveTerm(message)) {',
      },
    ],
  },
  {
    name: "impatient-follower",
    wrong: "a follower stands for election after half the time for which it should wait for its leader",
    violates: ["DECISION"],
    theme: "elections",
    edits: [
      {
        file: "server/src/raft/core.ts",
        find: "this.early.drawTimeout() ?? electionTicks + Math.floor(",
        replace: "this.early.drawTimeout() ?? electionTicks / 2 + Math.floor(",
      },
    ],
  },
];
