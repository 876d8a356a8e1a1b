import type { Mutation } from "./mutation.ts";

const autopilot = "server/src/node/members/autopilot.ts";
const preference = "server/src/node/members/leadership/leader-preference.ts";

/** Bugs in a leader's automatic leadership transfers and voter changes. */
export const autopilotMutations: readonly Mutation[] = [
  {
    name: "preferred-node-never-leads",
    wrong: "a leader goes on leading though a fit voter is to lead rather",
    violates: ["CALM"],
    options: { leaderPriorities: [0, 50, 100] },
    edits: [
      {
        file: preference,
        find: "if (successor === undefined) return;",
        replace: "if (successor !== 0) return;",
      },
    ],
  },
  {
    name: "leadership-goes-to-and-fro",
    wrong: "a leader hands over to a voter that is to lead less, which hands it back",
    violates: ["CALM"],
    options: { leaderPriorities: [0, 50, 100] },
    edits: [
      {
        file: preference,
        find: "memberList.priorityOf(id) > own;",
        replace: "memberList.priorityOf(id) !== own;",
      },
    ],
  },
  {
    name: "learner-waits-for-its-vote",
    wrong: "a node that was added to vote has kept up, and stays a learner",
    violates: ["LIVE"],
    theme: "members",
    edits: [
      {
        file: autopilot,
        find: "if (learner !== undefined) this.#promote(",
        replace: "if (learner === 0) this.#promote(",
      },
    ],
  },
];
