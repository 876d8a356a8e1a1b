import { join } from "node:path";
import { defineConfig, type Plugin } from "vitest/config";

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

/** The suffix of a test file selects its group. docs/testing.md describes the groups. */
const suffixes = ["isolated", "smoke", "ci", "nightly"] as const;
const filesEndingIn = (ending: string): string[] => [
  `{proto,common,server,sdk,cli,jepsen-style}/src/**/*.${ending}`,
  `{server/console,test}/**/*.${ending}`,
];
const excluded = ["**/node_modules/**", "**/dist/**"];

/** Files share processes, because loading the modules again takes longer than most tests do. */
const inProcess = {
  pool: "forks",
  isolate: false,
  restoreMocks: true,
  // Tests reach no other machine, and reading these certificates slows the start of every process.
  env: { NODE_EXTRA_CA_CERTS: "" },
  // Node.js loads compiled files much faster than vitest transforms them. Mocks of `node:fs` do not reach
  // them, so the shared module that writes to the disk is an exception.
  server: { deps: { external: [/\/dist\//], inline: [/\/make-directory\.js$/] } },
  globalSetup: ["scripts/sqlite.mjs", "test/ci/state-worker.setup.ts"],
  exclude: excluded,
  // More workers than cores, since most tests wait for a process, a lease or an election.
  maxWorkers: 4,
  // Timeouts only detect hangs, so they allow for a busy machine.
  testTimeout: 120_000,
  hookTimeout: 120_000,
};
const withServers = {
  ...inProcess,
  globalSetup: [...inProcess.globalSetup, "test/cli/bundle.setup.ts"],
  testTimeout: 900_000,
  hookTimeout: 900_000,
};
const settings = {
  isolated: { ...inProcess, isolate: true },
  smoke: withServers,
  ci: { ...withServers, maxWorkers: 3, sequence: { groupOrder: 1 } },
  // These tests keep a core busy, or must complete enough operations within a time limit.
  nightly: { ...withServers, maxWorkers: 2, sequence: { groupOrder: 2 } },
};

export default defineConfig({
  test: {
    projects: [
      {
        ...inProcess,
        name: "unit",
        include: filesEndingIn("test.ts"),
        exclude: [...excluded, `**/*.{${suffixes.join(",")}}.test.ts`],
      },
      ...suffixes.map((name) => ({ ...settings[name], name, include: filesEndingIn(`${name}.test.ts`) })),
    ].map((test) => ({ plugins: mutating(), test })),
  },
});
