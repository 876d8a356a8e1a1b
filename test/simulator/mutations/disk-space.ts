import type { Mutation } from "./mutation.ts";

const node = "server/src/node/node.ts";
const lowSpaceControl = "server/src/node/maintenance/low-space-control.ts";

/** Bugs in handling low disk space. */
export const diskSpaceMutations: readonly Mutation[] = [
  {
    name: "low-node-skips-what-it-applies",
    wrong: "a node that is low on disk space refuses by itself what the others apply",
    violates: ["HASH"],
    theme: "everything",
    options: { faults: { lowSpace: 2_000 }, workloads: ["registers"] },
    edits: [
      {
        file: node,
        find: "machine.begin(index, term, batch?.commands ?? [],",
        replace: "machine.begin(index, term, this.#parts.disk.isLow ? [] : (batch?.commands ?? []),",
      },
    ],
  },
  {
    name: "growth-stopped-for-ever",
    wrong: "puts are refused from when disks were low, also when there is room again",
    violates: ["LIVE"],
    theme: "everything",
    options: { faults: { lowSpace: 2_000 }, workloads: ["registers"] },
    edits: [
      {
        file: lowSpaceControl,
        find: "const stops = this.#judge() ?? already;",
        replace: "const stops = already || (this.#judge() ?? already);",
      },
    ],
  },
];
