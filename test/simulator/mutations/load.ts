import { type Mutation, unitTested } from "./mutation.js";

const APPLIER = "server/src/state-machine/applier.ts";
const ORDER_TESTS = "server/src/state-machine/leases/write-order.test.ts";
const SCHEDULER = "server/src/operations/limits/request-scheduler.ts";
const SCHEDULER_TESTS = "server/src/operations/limits/request-scheduler.test.ts";
const FLEET_TESTS = "sdk/src/session/large-fleet.slow.test.ts";

const tested = unitTested("LIVE");

/** Bugs that appear only with many clients or lock contenders. */
export const loadMutations: readonly Mutation[] = [
  {
    name: "every-contender-notified",
    wrong: "a node notifies every contender for a lock, not only the next holder",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "queues",
    edits: [
      {
        file: "server/src/operations/watches/lock-turns.ts",
        find: "    this.#check(lock);\n    return",
        replace: "    listener(this.#node.machine.revision);\n    return",
      },
    ],
  },
  {
    name: "write-order-unchecked",
    wrong: "members apply a session's writes in log order, although retries reorder them",
    violates: ["ORDER"],
    caughtBy: "simulator",
    theme: "pipelines",
    edits: [
      { file: APPLIER, find: "if (command.after !== undefined) {", replace: "if (command.after === -1) {" },
    ],
  },
  tested(
    "abandoned-write-applied-late",
    "a write that timed out takes effect after a later one",
    ORDER_TESTS,
    {
      file: APPLIER,
      find: "if (isOvertaken(session, sequence))",
      replace: "if (false)",
    },
  ),
  tested("session-writes-shed", "a node sheds single writes of a session stream", SCHEDULER_TESTS, {
    file: SCHEDULER,
    find: "canShed && nowMs",
    replace: "nowMs",
  }),
  tested(
    "unrenewed-session-stays",
    "a session stays on a node that does not renew it",
    "sdk/src/session/session-connection.slow.test.ts",
    {
      file: "sdk/src/session/session-connection.ts",
      find: "this.#renewByMs = Math.max(this.#renewedAtMs + thirdMs, performance.now()) + thirdMs;",
      replace: "",
    },
  ),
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
  tested("large-fleet-follows-leader", "every session of a large fleet moves to the leader", FLEET_TESTS, {
    file: "sdk/src/session/session-placement.ts",
    find: "pacing.prefersLeader && ",
    replace: "",
  }),
  tested("keepalives-dial-in-large-fleet", "each rejected keepalive of a large fleet dials", FLEET_TESTS, {
    file: "sdk/src/lease/renewing.ts",
    find: "if (mayBeForeign(error)) this.#call();",
    replace: "if (mayBeForeign(error) || attempt > 0) this.#call();",
  }),
];
