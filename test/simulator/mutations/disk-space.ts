import type { Mutation } from "./mutation.js";

const node = "server/src/node/node.ts";
const lowSpaceControl = "server/src/node/maintenance/low-space-control.ts";
const tests = ["server/src/node/maintenance/low-space-control.test.ts"];

/** Bugs in handling low disk space. */
export const diskSpaceMutations: readonly Mutation[] = [
  {
    name: "low-node-skips-what-it-applies",
    wrong: "a node that is low on disk space refuses by itself what the others apply",
    violates: ["HASH"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
  {
    name: "growth-goes-on-with-full-disks",
    wrong: "puts are taken until the disks of a majority are full",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests,
    edits: [
      {
        file: lowSpaceControl,
        find: "return low > 0 && ample <= voters.length / 2;",
        replace: "return low > voters.length;",
      },
    ],
  },
  {
    name: "leases-granted-without-room",
    wrong: "leases are granted while all else that takes memory is refused, until nodes run out of it",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/api/native/operation-call.test.ts"],
    edits: [
      {
        file: "server/src/operations/mutations.ts",
        find: "checkLeaseSpace(body, limits) ??",
        replace: "",
      },
    ],
  },
  {
    name: "low-leader-stays",
    wrong: "a leader that is low on disk space goes on leading while another voter has room",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests,
    edits: [
      {
        file: lowSpaceControl,
        find: "this.#reports.get(id) === false",
        replace: "this.#reports.get(id) === undefined",
      },
    ],
  },
];
