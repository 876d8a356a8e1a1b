import { join } from "node:path";
import { defineConfig, type Plugin } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** What `npm test` runs of the groups for which it has no time: something of everything. */
const first = {
  simulator: ["test/simulator/first-seeds.test.ts"],
  servers: [
    "test/cluster/{auth-matrix,failover,txn}.test.ts",
    "test/cli/{data,keys}.test.ts",
    "test/etcd/differential/recording.test.ts",
    "test/etcd/round-trip/round-trip.test.ts",
    "test/packages/root-package.test.ts",
    "test/readme/readme.test.ts",
  ],
};
/** Tests inside one process that try thousands of cases, and take a minute for that. */
const thorough = [
  "jepsen-style/src/{nemeses/schedule,soundness/soundness}.test.ts",
  "sdk/src/client/nonsense.test.ts",
  "server/src/raft/raft-safety.test.ts",
  "server/src/storage/log/{log-conversion,log-scan}.test.ts",
  "test/checkers/check-file.test.ts",
  "test/docs/outages.test.ts",
  "test/simulator/mutations/compile.test.ts",
];
const seeds = ["test/simulator/simulation.test.ts"];
/**
 * They put modules in place of those of Node.js, which a file of `unit` must not, since it shares its process
 * with other files.
 */
const simulator = [
  "server/src/storage/log/log-commit.test.ts",
  "test/simulator/disk/{log-store,server-storage,simulated-disk}.test.ts",
];
/** They run after the other servers: they keep both cores busy, or must have done enough within a time. */
const alone = ["test/cluster/sessions.test.ts", "test/day/day.test.ts", "test/jepsen/**/*.test.ts"];
const inProcess = [
  "{proto,common,server,sdk,cli,jepsen-style}/src/**/*.test.ts",
  "server/console/**/*.test.ts",
  "test/{architecture,bench,ci,simulator,checkers,docs,promises}/**/*.test.ts",
];
const excluded = ["**/node_modules/**", "**/dist/**", ".quorate/**"];

/**
 * `npm run mutations` runs the tests of the storage against a source with a known bug in it: QUORATE_MUTATION
 * holds the changes as JSON, each with the text to find and its replacement.
 */
function mutating(): Plugin[] {
  const given = process.env.QUORATE_MUTATION;
  if (given === undefined) return [];
  const edits = JSON.parse(given) as { file: string; find: string; replace: string }[];
  return [
    {
      name: "quorate-mutation",
      enforce: "pre",
      transform(code, id) {
        const mine = edits.filter(({ file }) => id === join(import.meta.dirname, file));
        return mine.length === 0
          ? undefined
          : mine.reduce((text, edit) => text.replace(edit.find, () => edit.replace), code);
      },
    },
  ];
}

/**
 * They take longest, and so begin first: none of them is left over when all others have ended.
 */
const longest =
  /(?:first-seeds|simulation|failover|examples|membership|damage|fuzz|steady-members)\.test\.ts$/;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification): boolean => longest.test(moduleId);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

/**
 * Files of these groups share processes: to load everything anew for each takes longer than most of them do.
 * What tsc has compiled Node.js loads by itself, in a fraction of the time that it takes to transform it once
 * more.
 */
const shared = {
  pool: "forks",
  isolate: false,
  restoreMocks: true,
  // Tests reach no other machine. Node.js reads that file at each start, for longer than the rest takes.
  env: { NODE_EXTRA_CA_CERTS: "" },
  server: { deps: { external: [/\/dist\//] } },
} as const;
/** Timeouts are for tests that hang: no time that a busy machine takes is wrong. */
const ofServers = {
  ...shared,
  globalSetup: ["scripts/sqlite.mjs", "test/cli/bundle.setup.ts"],
  testTimeout: 300_000,
  hookTimeout: 300_000,
};

/** Under virtual time nothing is late, so the simulation has the processors only while others leave them. */
const ofSeeds = { pool: "forks", setupFiles: ["test/simulator/low-priority.setup.ts"] };

/**
 * Groups with the same `groupOrder` run together, since most tests wait: for a process to start, a lease to
 * end or a leader to be missed. `npm test` runs `unit`, everything inside one process, and of the others what
 * `first` names. `npm run test:rest` runs `thorough`, `servers` and `simulator`, and then `seeds` and
 * `cluster` on two workers: while `seeds` holds one, which is longer than `cluster` takes on two cores,
 * the files of `cluster` run one at a time.
 */
export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        plugins: mutating(),
        test: {
          name: "unit",
          globalSetup: "scripts/sqlite.mjs",
          include: inProcess,
          exclude: [...excluded, ...seeds, ...simulator, ...first.simulator, ...thorough],
          ...shared,
          maxWorkers: 4,
          testTimeout: 20_000,
          hookTimeout: 20_000,
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          name: "first-seeds",
          include: first.simulator,
          exclude: excluded,
          ...ofSeeds,
          maxWorkers: 4,
          sequence: { groupOrder: 0 },
        },
      },
      {
        test: {
          name: "first-servers",
          include: first.servers,
          exclude: excluded,
          ...ofServers,
          maxWorkers: 4,
          sequence: { groupOrder: 0 },
        },
      },
      {
        plugins: mutating(),
        test: {
          name: "thorough",
          globalSetup: "scripts/sqlite.mjs",
          include: thorough,
          exclude: excluded,
          ...shared,
          maxWorkers: 3,
          testTimeout: 120_000,
          hookTimeout: 20_000,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          name: "servers",
          include: ["test/**/*.test.ts"],
          exclude: [...excluded, ...first.servers, ...alone, ...inProcess],
          ...ofServers,
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
        },
      },
      {
        plugins: mutating(),
        test: {
          name: "simulator",
          include: simulator,
          exclude: excluded,
          pool: "forks",
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          name: "seeds",
          include: seeds,
          exclude: excluded,
          ...ofSeeds,
          maxWorkers: 2,
          sequence: { groupOrder: 2 },
        },
      },
      {
        test: {
          name: "cluster",
          include: alone,
          exclude: excluded,
          ...ofServers,
          maxWorkers: 2,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
