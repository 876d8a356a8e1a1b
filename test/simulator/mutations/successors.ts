import type { Mutation } from "./mutation.js";

const replacedCluster = "sdk/src/rebuilt-cluster/replaced-cluster.ci.test.ts";

/** Bugs by which discovery and configuration act on a guess. */
export const successorMutations: readonly Mutation[] = [
  {
    name: "broken-instance-stays",
    wrong: "an instance stays registered in a new history, where its calls fail",
    violates: ["DISCOVERY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/rebuilt-cluster/registration-sessions.ts",
        find: "      if (this.#hasMoved) PersistentKey.releaseAll(this, error);\n",
        replace: "",
      },
    ],
  },
  {
    name: "broken-instance-moves",
    wrong: "an instance registers in a new history after one of its calls has failed",
    violates: ["DISCOVERY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      { file: "sdk/src/rebuilt-cluster/call-boundary.ts", find: "    this.#failure = error;\n", replace: "" },
    ],
  },
  {
    name: "credentials-go-unchecked",
    wrong: "a client with credentials follows a cluster that does not check them",
    violates: ["HISTORY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/rebuilt-cluster/credential-check.ts",
        find: ">= (this.#own ?? this.#assumed)",
        replace: ">= 0",
      },
    ],
  },
  {
    name: "credentials-learned-once",
    wrong: "a client does not notice that its cluster has enabled authentication",
    violates: ["HISTORY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/rebuilt-cluster/credential-check.ts",
        find: "this.#own === REQUIRED",
        replace: "this.#own !== undefined",
      },
    ],
  },
  {
    name: "pinned-client-moves",
    wrong: "the readers of a client with the option `history` follow another one",
    violates: ["HISTORY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/rebuilt-cluster/cluster-follower.ts",
        find: "    if (isPinned) return candidate.historyId === this.historyId;\n",
        replace: "",
      },
    ],
  },
  {
    name: "return-takes-minutes",
    wrong: "a client stays with another cluster long after its own is back",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/rebuilt-cluster/history-succession.test.ts"],
    edits: [
      {
        file: "sdk/src/rebuilt-cluster/history-succession.ts",
        find: "jitteredMs(bounds.historyRecheckMaxMs)",
        replace: "jitteredMs(1_000 * bounds.historyRecheckMaxMs)",
      },
    ],
  },
  {
    name: "default-replaces-missing-document",
    wrong: "a document that a new history lacks gets its default",
    violates: ["COPY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/recipes/config/config-reader.ts",
        find: "new Map([...this.#kept, ...valuesAfter(stored)])",
        replace: "valuesAfter(stored)",
      },
    ],
  },
  {
    name: "snapshot-forgets-missing-document",
    wrong: "a restart takes a document that a new history lacks for a deleted one",
    violates: ["COPY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/recipes/config/config-reader.ts",
        find: "this.#kept.size > 0 ?",
        replace: "this.#kept.size < 0 ?",
      },
    ],
  },
  {
    name: "stranger-outlasts-return",
    wrong: "a reader keeps another cluster's documents and instances when its own is back",
    violates: ["COPY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/recipes/cache/freshness.ts",
        find: " || this.#cache.history === this.homeHistory",
        replace: "",
      },
    ],
  },
  {
    name: "first-instance-replaces-all",
    wrong: "the first instance in a new history gets all calls",
    violates: ["DISCOVERY"],
    caughtBy: "unit tests",
    tests: [replacedCluster],
    edits: [
      {
        file: "sdk/src/recipes/discovery/discovered-service.ts",
        find: "else this.#reload(true);",
        replace: "else this.#reload(false);",
      },
    ],
  },
  {
    name: "resolver-calls-expired-address",
    wrong: "by default, the resolver calls an address that is no longer registered",
    violates: ["DISCOVERY"],
    caughtBy: "unit tests",
    tests: ["sdk/src/grpc/grpc-resolver.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/grpc/grpc-resolver.ts",
        find: "keepLastMs = 0 }",
        replace: "keepLastMs = 3_600_000 }",
      },
    ],
  },
  {
    name: "own-flags-taken-for-flagd",
    wrong: "a document without a flag is protected as if providers read it",
    violates: ["COPY"],
    caughtBy: "unit tests",
    tests: ["common/src/recipes/flag-rules.test.ts"],
    edits: [{ file: "common/src/recipes/flag-rules.ts", find: ".length > 0 &&", replace: ".length >= 0 &&" }],
  },
  {
    name: "broken-document-taken-for-text",
    wrong: "a published document that is no longer JSON is ignored as plain text",
    violates: ["COPY"],
    caughtBy: "unit tests",
    tests: ["common/src/recipes/config-state.test.ts"],
    edits: [
      { file: "common/src/recipes/config-state.ts", find: "versions[0]?.documents ?? {}", replace: "{}" },
    ],
  },
];
