import type { Edit, Mutation } from "./mutation.js";

const SCHEDULER = "server/src/operations/limits/request-scheduler.ts";
const SCHEDULER_TESTS = "server/src/operations/limits/request-scheduler.test.ts";
const CROWD_TESTS = "sdk/src/session/crowd.test.ts";

function tested(name: string, wrong: string, tests: string, edit: Edit): Mutation {
  return { name, wrong, trips: ["LIVE"], court: "unit tests", tests: [tests], edits: [edit] };
}

/** Bugs that show with many clients or contenders. */
export const loadMutations: readonly Mutation[] = [
  {
    name: "every-contender-notified",
    wrong: "a node notifies every contender for a lock, not only the next holder",
    trips: ["MUTEX"],
    court: "simulator",
    theme: "queues",
    edits: [
      {
        file: "server/src/operations/watches/lock-turns.ts",
        find: "    this.#check(lock);\n    return",
        replace: "    listener(this.#node.machine.revision);\n    return",
      },
    ],
  },
  tested("write-overtakes-queue", "a new write starts before those that are queued", SCHEDULER_TESTS, {
    file: SCHEDULER,
    find: "this.#queues[kind].size > 0 || ",
    replace: "",
  }),
  tested("log-takes-any-load", "writes fill the log ahead of keepalives", SCHEDULER_TESTS, {
    file: SCHEDULER,
    find: "this.#proposedCost < bounds.proposedCostMax",
    replace: "true",
  }),
  tested(
    "followers-outrun-leader",
    "a leader accepts forwarded writes faster than it applies them",
    "server/src/node/requests/held-proposals.test.ts",
    {
      file: "server/src/node/requests/held-proposals.ts",
      find: "if (isLeader &&",
      replace: "if (false &&",
    },
  ),
  tested("crowd-follows-leader", "every session of a large fleet moves to the leader", CROWD_TESTS, {
    file: "sdk/src/session/session.ts",
    find: "if (this.#pool.stagger.isCrowded) this.#mover",
    replace: "if (false) this.#mover",
  }),
  tested("keepalives-dial-in-crowd", "each rejected keepalive of a large fleet dials", CROWD_TESTS, {
    file: "sdk/src/session/session-renewals.ts",
    find: "stayMs: timeoutMs",
    replace: "stayMs: 0",
  }),
];
