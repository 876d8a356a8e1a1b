import type { Mutation } from "./mutation.js";

const autopilot = "server/src/node/members/autopilot.ts";
const preference = "server/src/node/members/leadership/leader-preference.ts";

/** Bugs in a leader's automatic leadership transfers and voter changes. */
export const autopilotMutations: readonly Mutation[] = [
  {
    name: "preferred-node-never-leads",
    wrong: "a leader goes on leading though a fit voter is to lead rather",
    violates: ["CALM"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    name: "placement-told-before-all-know",
    wrong: "a node tells its zone and priority before every member understands that",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/members/member-publisher.test.ts"],
    edits: [
      {
        file: "server/src/node/members/member-publisher.ts",
        find: 'memberList.understands(levelOf("placement")) ? about.placement : known?.placement',
        replace: "memberList.understands(1) ? about.placement : known?.placement",
      },
    ],
  },
  {
    name: "learner-waits-for-its-vote",
    wrong: "a node that was added to vote has kept up, and stays a learner",
    violates: ["LIVE"],
    caughtBy: "simulator",
    theme: "members",
    edits: [
      {
        file: autopilot,
        find: "if (learner !== undefined) this.#promote(",
        replace: "if (learner === 0) this.#promote(",
      },
    ],
  },
  {
    name: "dead-voter-removed-without-another",
    wrong: "a voter that is silent is removed before another one has taken its place",
    violates: ["SPARE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/members/autopilot.test.ts"],
    edits: [
      { file: autopilot, find: "return voters.length % 2 === 0;", replace: "return voters.length > 0;" },
    ],
  },
];
