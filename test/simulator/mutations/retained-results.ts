import type { Mutation } from "./mutation.js";

const acknowledgements = "server/src/operations/sessions/acknowledgements.ts";
const tests = ["server/src/operations/sessions/acknowledgements.test.ts"];

/** Bugs in releasing the results of idle sessions. */
export const retainedResultMutations: readonly Mutation[] = [
  {
    name: "idle-session-forgets-pending-result",
    wrong: "an idle session releases a result that its client still waits for",
    violates: ["EO"],
    caughtBy: "unit tests",
    tests,
    edits: [
      {
        file: acknowledgements,
        find: "Math.min(lowestPending, session",
        replace: "Math.min(lowestPending + 1, session",
      },
    ],
  },
  {
    name: "acknowledgement-uses-sequence",
    wrong: "an acknowledgement takes the place of the session's next write",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests,
    edits: [
      {
        file: "server/src/state-machine/applier.ts",
        find: '    if (command.body.kind === "acknowledge") return unapplied();\n',
        replace: "",
      },
    ],
  },
];
