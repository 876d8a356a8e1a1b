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
  ["jepsen-style", ["proto", "sdk", "sdk/testing"]],
  ["test", ["proto", "common", "sdk", "sdk/testing", "cli", "jepsen-style"]],
]);

/**
 * Workspaces that may start the server, as a child process or in-process, but import nothing else from it.
 */
const launchers = new Set(["cli", "jepsen-style", "test"]);
const serverMain = "@quorate/server/main";
/** Workspaces that may spawn the CLI to perform operator tasks. */
const operators = new Set(["jepsen-style"]);
const commandMain = "@quorate/cli/bundle/main.js";
/**
 * The module that repairs data directories. The CLI imports its types, and loads it only if the server is
 * installed.
 */
const serverRepair = "@quorate/server/repair";
/** etcd's protocol, which the command line needs to import from etcd. The SDK does not expose it. */
const etcdProtocol = "@quorate/proto/etcd";
/** Entry points besides the main one, as listed in the packages' `exports`. */
const extraEntryPoints: ReadonlySet<string> = new Set([
  etcdProtocol,
  "@quorate/sdk/grpc-resolver",
  "@quorate/sdk/openfeature",
  "@quorate/sdk/opentelemetry",
  "@quorate/testing/network",
]);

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
      ...["client", "cluster", "command", "command-line", "runbooks-folder", "server-main", "commands"],
      ...["server-launch", "catalogue", "version", "program", "main"],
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
const aboveTheParts = /^server\/src\/node\/(?:node|assembly|event-order|node-startup)\.js$/;

/** The operations layer is protocol-independent. Its only import of `@quorate/proto` is for error names. */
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
  "test/cluster/database.test-support.ts",
  // Turns off a timer of the server.
  "test/cluster/credential-changes.ci.test.ts",
];

/** The modules of `test` that the tests of every workspace may import. */
const sharedTestModules = [
  "test/eventually.js",
  "test/file-steps.js",
  "test/free-ports.js",
  "test/memory-node.test-support.js",
  "test/volume.js",
  "test/warnings.js",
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
  { specifier, kind }: Import,
): string | undefined {
  if (isPure(path)) {
    return `imports "${specifier}": this directory is pure; take what you need as an argument instead`;
  }
  if (path.startsWith(protocolFree) && !isTestFile(path)) {
    if (protocolPackages.test(specifier) || (specifier === "@quorate/proto" && path !== errorNames)) {
      return `imports "${specifier}": operations know no protocol; translate in api/, and take names of errors from errors.ts`;
    }
  }
  const [, target, inside] = /^@quorate\/([^/]+)(\/.*)?$/.exec(specifier) ?? [];
  if (target === undefined) return undefined;
  if (workspace === "cli" && [serverRepair, etcdProtocol].includes(specifier)) return undefined;
  if (target === "server") {
    if (specifier !== serverMain)
      return `imports "${specifier}": nobody imports the server; start "${serverMain}" instead`;
    if (!launchers.has(workspace)) return `starts the server: only ${[...launchers].join(", ")} may`;
    return kind === "static"
      ? `imports "${specifier}" statically: import.meta.resolve() it and start it, or import() it to become it`
      : undefined;
  }
  if (specifier === commandMain && kind !== "static" && operators.has(workspace)) return undefined;
  if (target === "common" && workspace === "sdk")
    return `imports "${specifier}", which is not published: import the SDK's own copy, "#common${inside ?? ""}"`;
  // Every module of `common` is an entry point, so that a bundle contains only those that it uses.
  if (inside !== undefined && target !== "common" && !extraEntryPoints.has(specifier))
    return `imports "${specifier}" past its door: import "@quorate/${target}", and export there what you need`;
  // A test may import its own package by name, as users do.
  if (target === workspace && isTestFile(path)) return undefined;
  if (allowed.some((name) => name.split("/").at(-1) === target)) return undefined;
  const may =
    allowed.length === 0
      ? "no other workspace"
      : `only ${allowed.map((name) => `@quorate/${name}`).join(", ")}`;
  return `imports "${specifier}": ${workspace} may import ${may}`;
}

function relativeProblem(path: string, workspace: string, { specifier }: Import): string | undefined {
  const target = posix.normalize(posix.join(posix.dirname(path), specifier));
  if (
    insiders.some((folder) => path.startsWith(folder)) &&
    /^(?:server|sdk|cli)\/(?:src|test-support)\//.test(target)
  )
    return undefined;
  // It generates the reference of models, workloads and faults from their lists.
  if (path === "test/docs/fault-tester.test.ts" && target.startsWith("jepsen-style/src/")) return undefined;
  // It runs the copying of the console beside that of the command line, in one table.
  if (path === "test/cli/copies.ci.test.ts" && target.startsWith("server/console/")) return undefined;
  // It assembles a server for the SDK's tests from compiled files, which load faster than the sources.
  if (path === "test/memory-node.test-support.ts" && target.includes("/dist/")) return undefined;
  if (isTestFile(path) && sharedTestModules.includes(target)) return undefined;
  if (workspaceOf(target) !== workspace) {
    return `imports "${specifier}" out of ${workspace}/: import the package by its name instead`;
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
  return first.replace(/\.(?:ts|js)$/, "");
}

/** The subfolder of `node/` that contains a file, or the file's name if it is directly in `node/`. */
function partOf(path: string): string {
  const [first = ""] = path.slice(nodeFolder.length).split("/");
  return first.replace(/\.(?:ts|js)$/, "");
}
