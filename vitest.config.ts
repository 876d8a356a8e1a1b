import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { filesOnSteadyClock, filesToIsolate, testFolders } from "./test/ci/isolation.ts";

/** The suffix of a test file selects its group, as test/TESTING.md describes. A unit test has none. */
const groupOf = (file: string): string => /\.(smoke|slow|ci|nightly)\.test\.ts$/.exec(file)?.[1] ?? "unit";

const inProcess = {
  pool: "forks",
  restoreMocks: true,
  // Each project would otherwise transform the same sources again.
  fsModuleCache: true,
  // Tests reach no other machine, and reading these certificates slows the start of every process.
  // Tests start hundreds of threads from the sources, and the cache saves stripping their types each time.
  env: {
    NODE_EXTRA_CA_CERTS: "",
    NODE_COMPILE_CACHE: join(import.meta.dirname, "node_modules/.cache/compiled"),
  },
  // More workers than cores, since most tests wait for a process, a lease or an election.
  maxWorkers: 4,
  // Timeouts only detect hangs, so they allow for a busy machine.
  testTimeout: 120_000,
  hookTimeout: 120_000,
  setupFiles: ["test/ci/node-logs.setup.ts", "test/ci/warnings.setup.ts", "test/ci/fake-timers.setup.ts"],
};
const shipped = (entry: string): string => join(import.meta.dirname, `dist/sdk/${entry}.js`);
const withServers = {
  ...inProcess,
  env: { NODE_EXTRA_CA_CERTS: "" },
  globalSetup: ["test/ci/build.setup.ts"],
  // These tests use the SDK as it ships, like the servers.
  alias: [
    { find: /^#sdk$/, replacement: shipped("index") },
    { find: /^#testing$/, replacement: shipped("testing") },
    { find: /^#sdk\/(.*)$/, replacement: shipped("$1") },
  ],
  server: { deps: { external: [/\/dist\//] } },
  testTimeout: 900_000,
  hookTimeout: 900_000,
  // Faults in real time cause warnings on some runs only, so Node.js prints them and they fail no test.
  setupFiles: ["test/ci/node-logs.setup.ts", "test/ci/warning-source.setup.ts"],
};
const groups = {
  unit: inProcess,
  smoke: withServers,
  // These two share their workers. Projects start in the order of their names, so the short files of `slow`
  // keep the cores busy while the last long ones of `ci` end.
  ci: { ...withServers, sequence: { groupOrder: 1 } },
  slow: { ...inProcess, sequence: { groupOrder: 1 } },
  // These tests keep a core busy, or must complete enough operations within a time limit.
  nightly: { ...withServers, maxWorkers: 2, sequence: { groupOrder: 2 } },
};

/**
 * These nightly files run last, one at a time. Hundreds of clients share one thread there, and beside the
 * simulator it gets too little CPU time to read their heartbeats.
 */
const exclusive = {
  ...withServers,
  name: "nightly-exclusive",
  maxWorkers: 1,
  sequence: { groupOrder: 3 },
  include: ["test/proxies/idle-clients.nightly.test.ts"],
};

// Files share processes, because loading the modules again takes longer than most tests do.
const isolated = filesToIsolate(import.meta.dirname);
const onSteadyClock = filesOnSteadyClock(import.meta.dirname);
const projects = Object.entries(groups).flatMap(([name, settings]) => {
  const alone = isolated.filter((file) => groupOf(file) === name);
  const steady = onSteadyClock.filter((file) => groupOf(file) === name);
  const ending = name === "unit" ? "test.ts" : `${name}.test.ts`;
  const others = name === "unit" ? ["**/*.{smoke,slow,ci,nightly}.test.ts"] : [];
  return [
    {
      ...settings,
      name,
      isolate: false,
      include: testFolders.map((folder) => `${folder}/**/*.${ending}`),
      exclude: ["**/node_modules/**", ...others, ...alone, ...steady, ...exclusive.include],
    },
    { ...settings, name: `${name}-isolated`, isolate: true, include: alone },
    {
      ...settings,
      name: `${name}-steady`,
      isolate: false,
      include: steady,
      setupFiles: ["test/ci/fresh-modules.setup.ts", ...settings.setupFiles],
    },
  ];
});

export default defineConfig({
  test: {
    reporters: ["./test/ci/quiet-reporter.ts"],
    silent: "passed-only",
    projects: [...projects, exclusive].map((test) => ({ test })),
  },
});
