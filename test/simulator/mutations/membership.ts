import type { Overrides } from "../run/options.ts";
import type { Mutation } from "./mutation.ts";

/**
 * Disables the administrative check that a quorum of voters is up, which runs before Raft's own checks and
 * would mask most of these bugs. This edit alone violates no invariant, since safety rests on Raft's rules.
 */
const withoutAdministrativeChecks = [
  {
    file: "server/src/node/members/administrative-decision.ts",
    find: "  if (up >= quorum) return undefined;",
    replace: "  if (up >= 0) return undefined;",
  },
] as const;

/**
 * Short runs with one contested removal. Only with five voters can both sides form a majority, and the latency
 * keeps the first entry in transit until the partition begins.
 */
const contestedRemovals: Overrides = {
  nodes: 5,
  faults: { contestedRemoval: 500 },
  safetyMs: 6_000,
  latencyMs: 5,
  jitterMs: 0.1,
  removeDeadAfterMs: 0,
  leadershipMs: 0,
  calms: [],
};

/** Bugs in membership changes and quorum counting. */
export const membershipMutations: readonly Mutation[] = [
  {
    name: "two-membership-changes-at-once",
    wrong: "a leader begins a change of the membership while another is not committed",
    violates: ["ES", "LC", "DUR"],
    theme: "members",
    options: contestedRemovals,
    edits: [
      ...withoutAdministrativeChecks,
      {
        file: "server/src/raft/members/membership-change.ts",
        find: '  if (newest.index > log.committed) return { accepted: false, reason: "pendingChange" };\n',
        replace: "",
      },
      {
        file: "server/src/raft/core.ts",
        find: 'kind !== "configuration" || this.configurationIndex <= this.log.committed,',
        replace: "true,",
      },
    ],
  },
  {
    name: "removal-told-before-commit",
    wrong: "a member that a leader is about to remove is told to be gone, by its newest configuration",
    violates: ["DUR", "LIVE"],
    theme: "members",
    options: contestedRemovals,
    edits: [
      {
        file: "server/src/node/members/administration.ts",
        find: "const { memberList, read } = this.#parts;",
        replace: "const { memberList, read } = this.#parts;\n    done(unknown(named));",
      },
    ],
  },
  {
    name: "newer-format-before-all-know-it",
    wrong: "a level is recorded that a member of an older version does not support",
    violates: ["LIVE"],
    edits: [
      {
        file: "server/src/node/members/member-list.ts",
        find: "formats.length === 0 ? 0 : Math.min(...formats)",
        replace: "Math.max(0, ...formats)",
      },
    ],
  },
  {
    name: "configuration-not-rolled-back",
    wrong: "a configuration stays in effect when its entry is truncated away",
    violates: ["ES", "LC", "DUR", "LIVE"],
    edits: [
      {
        file: "server/src/raft/log.ts",
        find: "    this.configurations.truncatedFrom(index);\n",
        replace: "",
      },
    ],
  },
  {
    name: "learners-count",
    wrong: "learners' copies count towards a majority",
    violates: ["DUR", "LC"],
    edits: [
      {
        file: "server/src/raft/quorum.ts",
        find: 'if (progress.standing === "voter") count = insert(tally, count, reachedBy(progress));',
        replace: "count = insert(tally, count, reachedBy(progress));",
      },
    ],
  },
];
