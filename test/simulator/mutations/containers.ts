import type { Mutation } from "./mutation.ts";

/** Bugs in handling reused addresses, and in the conditions for replacing a member. */
export const containerMutations: readonly Mutation[] = [
  {
    name: "twin-is-believed",
    wrong: "a node treats a caller from a twin installation as a member of its own cluster",
    violates: ["ID"],
    theme: "containers",
    edits: [
      {
        file: "server/src/transport/handshake.ts",
        find: "const evidence = compareEvidence(metadata, admission);",
        replace: 'const evidence = compareEvidence(metadata, admission).replace("different", "same");',
      },
    ],
  },
  {
    name: "name-resolved-once",
    wrong: "a link never resolves the name of its peer again",
    violates: ["LIVE", "PROGRESS", "LEASE"],
    theme: "containers",
    edits: [
      {
        file: "server/src/transport/dial-targets.ts",
        find: "|| this.#isResolving) return;",
        replace: "|| this.#isResolving || this.#resolved.length > 0) return;",
      },
    ],
  },
  {
    name: "replacement-without-call-back",
    wrong: "the leader replaces a member without finding the empty node at the member's address",
    options: { faults: { namesake: 8_000 } },
    violates: ["REPLACE"],
    theme: "containers",
    edits: [
      {
        file: "server/src/node/bootstrap/enrollment-gate.ts",
        find: "await this.#verify(member, incarnation);",
        replace: "await this.#verify(member, incarnation).catch(() => ({ restored: false }));",
      },
    ],
  },
  {
    name: "replacement-admits-namesake",
    wrong: "any empty node at the member's address vouches for the caller",
    options: { faults: { namesake: 3_000, lostVolume: 3_000 } },
    violates: ["REPLACE"],
    theme: "containers",
    edits: [
      {
        file: "server/src/node/bootstrap/enrollment-gate.ts",
        find: "response.incarnation === incarnation",
        replace: 'response.incarnation !== ""',
      },
    ],
  },
  {
    name: "replacement-without-silence",
    wrong: "the leader replaces a member that responded a moment ago",
    violates: ["DECISION"],
    theme: "containers",
    edits: [
      {
        file: "server/src/node/members/autopilot.ts",
        find: "if (silentForMs < nodeBounds.steadyMs)",
        replace: "if (silentForMs < 0)",
      },
    ],
  },
  {
    name: "replacement-keeps-id",
    wrong: "an empty node gets the ID, and so the vote, of the old member",
    violates: ["REPLACE", "DUR", "MONO"],
    theme: "containers",
    edits: [
      {
        file: "server/src/node/bootstrap/enrollment-gate.ts",
        find: "    const obstacle = replace(member.id);",
        replace: "    if (member.id > 0) return member.id;\n    const obstacle = replace(member.id);",
      },
    ],
  },
  {
    name: "empty-node-founds-beside-survivors",
    wrong: "an empty node starts as a founder although members of its cluster respond",
    violates: ["REPLACE", "DUR", "MONO"],
    theme: "containers",
    edits: [
      {
        file: "server/src/node/bootstrap/enrollment-step.ts",
        find: "if (survivors.length === 0) {",
        replace: "if (survivors.length >= 0) {",
      },
    ],
  },
];
