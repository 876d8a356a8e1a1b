import type { Mutation } from "./mutation.js";

/**
 * Bugs in the SDK's handling of calls. The simulator neither passes invalid arguments nor checks call
 * timeouts, so it cannot catch them.
 */
export const clientCallMutations: readonly Mutation[] = [
  {
    name: "surplus-arguments-dropped",
    wrong: "an option in a place where it is not read is silently not obeyed, a fence for example",
    violates: ["FENCE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/client/invalid-arguments.ci.test.ts"],
    edits: [
      {
        file: "sdk/src/arguments/call.ts",
        find: "if (given.length > parameters.length) rejectSurplus(parameters, given);",
        replace: "",
      },
    ],
  },
  {
    name: "deadline-judged-before-reading",
    wrong: "a process that stood still gives up before it has read what was answered meanwhile",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/process/deadline.test.ts", "sdk/src/client/process-pause.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/process/deadline.ts",
        find: "if (!this.#wasExtended && lateMs >= PROCESS_PAUSE_MS) {",
        replace: "if (!this.#wasExtended && lateMs === Number.POSITIVE_INFINITY) {",
      },
      {
        file: "sdk/src/process/deadline.ts",
        find: "if (lateMs < PROCESS_PAUSE_MS) return nowMs;",
        replace: "if (lateMs < Number.POSITIVE_INFINITY) return nowMs;",
      },
    ],
  },
  {
    name: "given-up-connect-leaves-its-session",
    wrong: "a session that was made for a connect that had been given up stays until its TTL is over",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/session/session.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/session/session-stream.ts",
        find: "if (!this.#isNew) this.destroy(abandoned);",
        replace: "this.destroy(abandoned);",
      },
    ],
  },
  {
    name: "withdrawn-mutation-fails",
    wrong: "a mutation whose place a question about its outcome took fails, though its caller still waits",
    violates: ["EO"],
    caughtBy: "unit tests",
    tests: ["sdk/src/session/operation-queue.test.ts"],
    edits: [
      {
        file: "sdk/src/session/operation-queue.ts",
        find: '} else if (response.code === "CANCELLED") {',
        replace: '} else if (response.code === "CLOSED") {',
      },
    ],
  },
];
