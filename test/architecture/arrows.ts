import { posix } from "node:path";
import { type Import, importsOf } from "./imports.ts";
import { isTestFile, type SourceFile, type Violation, workspaceOf } from "./source-file.ts";
import { tokenize } from "./tokens.ts";

/** The workspaces, and which others each may import. */
export const workspaces: ReadonlyMap<string, readonly string[]> = new Map([
  ["proto", []],
  ["common", []],
  ["server", ["proto", "common"]],
  ["sdk", ["proto", "common"]],
  ["sdk/testing", ["sdk"]],
  ["cli", ["common", "sdk"]],
  ["jepsen-style", ["proto", "common", "sdk", "sdk/testing"]],
  ["test", ["proto", "common", "sdk", "sdk/testing", "cli", "jepsen-style"]],
]);

/** What the command line may import besides: the types of the server's repair code, and etcd's protocol. */
const commandLineExtras = ["#server/repair", "#proto/etcd"];

/** The only libraries that the SDK may use, because every application loads them. */
const sdkLibraries =
  /^(?:node:|@(?:grpc|bufbuild|standard-schema|openfeature|opentelemetry)\/|(?:croner|microdiff)$)/;

/**
 * Maps each server folder to the folders it may import. `process/` and the top-level files may import any
 * folder.
 */
export const serverFolders: ReadonlyMap<string, readonly string[]> = new Map([
  ["raft", []],
  ["state-machine", []],
  ["codec", ["raft", "state-machine", "bounds"]],
  ["storage", ["raft", "state-machine", "codec", "bounds", "version"]],
  ["transport", ["raft", "codec", "bounds"]],
  ["ports", ["transport", "options", "bounds"]],
  ["node", ["raft", "state-machine", "codec", "storage", "transport", "options", "bounds"]],
  ["observability", ["node", "raft", "options", "bounds"]],
  ["backup", ["operations", "node", "state-machine", "storage", "bounds"]],
  ["repair", ["node", "storage", "state-machine", "codec", "raft", "options", "bounds"]],
  ["operations", ["node", "codec", "state-machine", "options", "bounds"]],
  ["api/bounds", ["options"]],
  ["api/grpc", ["api/bounds", "operations", "node", "state-machine", "transport", "bounds"]],
  [
    "api/native",
    [
      "api/bounds",
      "api/grpc",
      "backup",
      "operations",
      "node",
      "codec",
      "state-machine",
      "raft",
      "transport",
      "options",
      "bounds",
      "version",
    ],
  ],
  [
    "api/etcd",
    [
      "api/bounds",
      "api/grpc",
      "backup",
      "operations",
      "node",
      "codec",
      "state-machine",
      "transport",
      "options",
      "bounds",
    ],
  ],
  [
    "api/console",
    ["api/bounds", "api/grpc", "api/native", "operations", "codec", "state-machine", "transport", "bounds"],
  ],
  ["checklist", ["api/console", "options"]],
  ["options", ["version"]],
  ["bounds", []],
  ["version", []],
]);

const inRecipes = (name: string): string => `recipes/${name}`;

/**
 * The top-level folders and files of the other workspaces, lowest layer first: each may import those before
 * it. Tests may import any of them, since they use the public API.
 */
export const floors: ReadonlyMap<string, readonly string[]> = new Map([
  [
    "sdk",
    [
      ...["bounds", "errors", "process", "arguments", "endpoints", "connection", "options", "calls"],
      ...["kv", "auth", "space", "cluster", "watch", "lease", "session"],
      ...["cache", "ownership", "locks", "web-locks", "postgres-gate", "election", "barriers", "stm"].map(
        inRecipes,
      ),
      ...["config", "discovery", "partitions", "queues", "schedule"].map(inRecipes),
      ...["rebuilt-cluster", "client", "flags", "grpc", "telemetry", "index"],
    ],
  ],
  [
    "cli",
    [
      ...["terminal", "errors", "signals", "files", "process-terminal", "programs", "output", "arguments"],
      ...["client", "cluster", "command", "command-line", "server-repair", "commands"],
      ...["server-launch", "catalogue", "program", "main"],
    ],
  ],
  [
    "jepsen-style",
    [
      ...["models", "processes", "random", "checkers", "history", "transactions", "checks", "soundness"],
      ...[
        "reports",
        "library",
        "index",
        "apis",
        "workloads",
        "clients",
        "cluster",
        "nemeses",
        "runs",
        "commands",
        "main",
      ],
    ],
  ],
]);

/** The folders and files of `node/`, lowest layer first: each may import those before it. */
const nodeFloor: readonly string[] = [
  ...[
    "bounds",
    "backup-report",
    "durations",
    "failure",
    "next-turn",
    "node-options",
    "part",
    "state-divergence",
  ],
  ...[
    "turn-shares",
    "advanced-time",
    "tokens",
    "traces",
    "commit-notices",
    "peer-round-trips",
    "raft-options",
    "turns",
    "peer-outbox",
    "state",
  ],
  ...["requests", "snapshots", "readiness", "members", "bootstrap", "leases", "watches", "state-check"],
  ...[
    "durability",
    "maintenance",
    "event-order",
    "peer-inbox",
    "assembly",
    "peer-calls",
    "node",
    "node-startup",
  ],
];
const nodeFolder = "server/src/node/";

/** Files that assemble a node from the components in its subfolders. Components must not import them. */
const aboveTheParts = /^server\/src\/node\/(?:node|assembly|event-order|node-startup)\.ts$/;

/** The operations layer is protocol-independent. Its only import of `#proto` is for error names. */
const protocolFree = "server/src/operations/";
const errorNames = "server/src/operations/errors.ts";
const protocolPackages = /^@(?:grpc|bufbuild)\//;

/** Folders whose code takes time, randomness and effects as arguments. */
const pureFolders = ["server/src/raft/", "server/src/state-machine/"];

/**
 * The parts of `test` that may import internals of the server, SDK and command line. The simulator runs them
 * under virtual time. The tests of docs, deployment files and released versions compare those with the code.
 * Benchmarks measure individual components, and most command-line tests run commands in-process.
 */
const insiders = [
  ...["test/simulator/", "test/docs/", "test/deploy/", "test/promises/", "test/bench/turns/fill/"],
  // It reads the tables of calls, so that it misses none.
  "test/access/",
  // It runs a node in its own process, to see which objects are collected.
  "test/cluster/replaced-state.ci.test.ts",
  "test/cli/cli-run.ts",
  // It assembles a server for the SDK's tests.
  "test/memory-node.test-support.ts",
  "test/cluster/database.test-support.ts",
  // Turns off a timer of the server.
  "test/cluster/credential-changes.ci.test.ts",
];

/** The modules of `test` that the tests of every workspace may import. */
const sharedTestModules = [
  "test/eventually.ts",
  "test/file-steps.ts",
  "test/free-ports.ts",
  "test/memory-node.test-support.ts",
  "test/volume.ts",
  "test/warnings.ts",
];

/**
 * Returns whether the file must be pure. Tests are exempt, because they read scripts and use the test runner.
 */
export function isPure(path: string): boolean {
  return pureFolders.some((folder) => path.startsWith(folder)) && !isTestFile(path);
}

/** Returns the file's imports that violate the dependency rules for workspaces or server folders. */
export function arrowViolations(file: SourceFile): Violation[] {
  const workspace = workspaceOf(file.path);
  const allowed = workspaces.get(workspace);
  if (allowed === undefined) return [];
  return importsOf(tokenize(file.source)).flatMap((each) => {
    const message = each.specifier.startsWith(".")
      ? relativeProblem(file.path, workspace, each)
      : packageProblem(file.path, workspace, allowed, each);
    return message === undefined ? [] : [{ path: file.path, line: each.line, message }];
  });
}

function packageProblem(
  path: string,
  workspace: string,
  allowed: readonly string[],
  { specifier }: Import,
): string | undefined {
  if (isPure(path)) {
    return `imports "${specifier}": this directory is pure; take what you need as an argument instead`;
  }
  if (path.startsWith(protocolFree) && !isTestFile(path)) {
    if (protocolPackages.test(specifier) || (specifier === "#proto" && path !== errorNames)) {
      return `imports "${specifier}": operations know no protocol; translate in api/, and take names of errors from errors.ts`;
    }
  }
  const target = /^#([^/]+)/.exec(specifier)?.[1];
  if (target === undefined) {
    const isForbidden = workspace.startsWith("sdk") ? !sdkLibraries.test(specifier) : specifier === "vitest";
    return isForbidden && !isTestFile(path)
      ? `imports "${specifier}", which ${workspace} must not ship`
      : undefined;
  }
  if (workspace === "cli" && commandLineExtras.includes(specifier)) return undefined;
  const folder = { checker: "jepsen-style", testing: "sdk/testing" }[target] ?? target;
  // A test may import its own workspace by name, as others do.
  if (allowed.includes(folder) || (folder === workspace && isTestFile(path))) return undefined;
  const may = allowed.length === 0 ? "no other workspace" : `only ${allowed.join(", ")}`;
  return `imports "${specifier}": ${workspace} may import ${may}`;
}

function relativeProblem(path: string, workspace: string, { specifier }: Import): string | undefined {
  const target = posix.normalize(posix.join(posix.dirname(path), specifier));
  if (
    insiders.some((folder) => path.startsWith(folder)) &&
    /^(?:server|sdk|sdk\/testing|cli)\/(?:src|test-support)\//.test(target)
  )
    return undefined;
  // It generates the reference of models, workloads and faults from their lists.
  if (path === "test/docs/fault-tester.test.ts" && target.startsWith("jepsen-style/src/")) return undefined;
  // It runs the copying of the console beside that of the command line, in one table.
  if (path === "test/cli/copies.ci.test.ts" && target.startsWith("server/console/")) return undefined;
  if (isTestFile(path) && sharedTestModules.includes(target)) return undefined;
  if (workspaceOf(target) !== workspace) {
    return `imports "${specifier}" out of ${workspace}/: import it by its name in package.json's "imports" instead`;
  }
  const from = folderOf(path);
  const to = folderOf(target);
  const floor = floors.get(workspace);
  if (floor !== undefined && !isTestFile(path)) return floorProblem(floor, from, to, specifier);
  if (workspace !== "server") return undefined;
  if (to === "main") return `imports "${specifier}": nothing imports main; move what you need into a folder`;
  if (aboveTheParts.test(target) && /^server\/src\/node\/[^/]+\//.test(path) && !isTestFile(path)) {
    return `imports "${specifier}": a part of a node knows other parts, not the node; take what you need by its constructor`;
  }
  if (path.startsWith(nodeFolder) && target.startsWith(nodeFolder) && !isTestFile(path)) {
    return floorProblem(nodeFloor, partOf(path), partOf(target), specifier);
  }
  const may = serverFolders.get(from);
  if (from === to || may === undefined || may.includes(to)) return undefined;
  const others = may.length === 0 ? "only their own folder" : `only ${may.join(", ")} beside its own`;
  return `imports "${specifier}": files of ${from} may import ${others}; let the caller pass it, or declare an interface in ${from}`;
}

/** Unlisted folders are rejected, so that each new folder must be assigned a layer. */
function floorProblem(
  floor: readonly string[],
  from: string,
  to: string,
  specifier: string,
): string | undefined {
  if (from === to) return undefined;
  const unknown = [from, to].find((name) => !floor.includes(name));
  if (unknown !== undefined)
    return `imports "${specifier}": give ${unknown} its place among the others in test/architecture/arrows.ts`;
  if (floor.indexOf(to) < floor.indexOf(from)) return undefined;
  return `imports "${specifier}": ${to} is above ${from}; let the caller pass it, or move what both need below them`;
}

/** The top-level source folder that contains a file, or the file's name if it is in no subfolder. */
function folderOf(path: string): string {
  const [, first = ""] = /\/src\/((?:api\/|recipes\/)?[^/]+)/.exec(path) ?? [];
  return first.replace(/\.ts$/, "");
}

/** The subfolder of `node/` that contains a file, or the file's name if it is directly in `node/`. */
function partOf(path: string): string {
  const [first = ""] = path.slice(nodeFolder.length).split("/");
  return first.replace(/\.ts$/, "");
}
