import type { Mutation } from "./mutation.ts";

/** Bugs that let a copied or rolled-back disk harm the cluster. */
export const cloneMutations: readonly Mutation[] = [
  {
    name: "copy-replaces-running-member",
    wrong: "a member's new start is accepted while its recorded process is still connected",
    violates: ["ID"],
    theme: "clones",
    edits: [
      {
        file: "server/src/node/bootstrap/start-check.ts",
        find: "if (found === text || !this.#parts.isCalling(id)) {",
        replace: "if (found !== startText(known)) {",
      },
    ],
  },
  {
    name: "remembered-address-dialled-despite-dns",
    wrong: "a node without a scope dials a remembered IP address that its own DNS contradicts",
    options: { clusterScope: "" },
    violates: ["ID"],
    theme: "clones",
    edits: [
      {
        file: "server/src/transport/remembered-ip.ts",
        find: "resolved.some((ip) => ips.includes(ip))",
        replace: "resolved.length > 0",
      },
    ],
  },
  {
    name: "scope-not-compared",
    wrong: "a node accepts the calls of a copy that has another scope",
    violates: ["ID", "LIVE"],
    theme: "clones",
    options: { nodes: 3, clusterScope: "production", staleNamesMs: 2_000, faults: { clonedCluster: 1_000 } },
    edits: [
      {
        file: "server/src/transport/handshake.ts",
        find: "scope !== scopeText(admission.scope)",
        replace: "scope !== scope",
      },
    ],
  },
  {
    name: "lost-entries-unnoticed",
    wrong: "a follower does not notice that it lacks an entry that it has acknowledged",
    violates: ["ID"],
    theme: "clones",
    edits: [
      {
        file: "server/src/node/members/rollback-report.ts",
        find: 'if (kind === "lost") {',
        replace: 'if (kind === "lost" && index < 0) {',
      },
    ],
  },
  {
    name: "rolled-back-directory-unmarked",
    wrong: "a member that lost entries stops, but votes again after a restart",
    options: { nodes: 3 },
    violates: ["LC", "DUR", "SMS", "LM"],
    theme: "clones",
    edits: [
      {
        file: "server/src/node/members/decommission.ts",
        find: '    identityFile.write({ ...identity, standing: "disowned", reason });\n',
        replace: "",
      },
    ],
  },
  {
    name: "unacknowledged-entry-counts-as-lost",
    wrong: "a leader reports the entries that it has sent as acknowledged",
    violates: ["ID"],
    edits: [
      {
        file: "server/src/raft/core.ts",
        find: "acknowledgedBy({ matchIndex: index }: Progress): LogPosition | undefined {",
        replace:
          "acknowledgedBy({ nextIndex }: Progress): LogPosition | undefined {\n    const index = nextIndex - 1;",
      },
    ],
  },
];
