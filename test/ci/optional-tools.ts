import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { TwoMachines } from "../access/two-machines.ts";
import { canDropKill } from "../cli/other-user.ts";
import { hasLess, hasShell, hasTmux } from "../cli/screen.ts";
import { pythonWithGrpc } from "../cluster/python-grpc.ts";
import { SmallDisk } from "../cluster/small-disk.ts";
import { browserProgram } from "../console/browser.ts";
import { hasCompose } from "../deploy/compose-project.ts";
import { hasKubectl, hasSystemdAnalyze } from "../deploy/program.ts";
import { hasGoClient, pythonWithEtcd } from "../etcd/ecosystem/clients/clients.ts";
import { isInstalled } from "../etcd/ecosystem/programs.ts";
import { postgresPrograms } from "../gate/postgres-programs.ts";
import { findEngine } from "../jepsen/engine.ts";
import { proxyProgram } from "../proxies/proxy-programs.ts";
import { FAKETIME } from "../runbooks/needed-tool.ts";

/** A tool that some tests require but that may not be installed. */
export interface OptionalTool {
  readonly name: string;
  readonly isPresent: () => boolean;
  /** The tests that may be skipped if the tool is missing. Empty if they still run, with fewer checks. */
  readonly tests: readonly Tests[];
}

/** Selects tests in a file or folder. */
export interface Tests {
  /** Relative to the repository. The path of a folder ends with a slash. */
  readonly path: string;
  /** A substring of the test or `describe` title. If omitted, all tests match. */
  readonly title?: string;
}

const tool = (name: string, isPresent: () => boolean, ...tests: Tests[]): OptionalTool => ({
  name,
  isPresent,
  tests,
});
const program = (name: string, ...tests: Tests[]): OptionalTool =>
  tool(name, () => isInstalled(name), ...tests);

/** The only reasons for which `.ci/run` accepts a skipped test. `.ci/tools` installs the programs. */
export const optionalTools: readonly OptionalTool[] = [
  tool(
    "chromium",
    () => browserProgram() !== undefined,
    { path: "test/console/" },
    { path: "test/checkers/report-page.ci.test.ts" },
  ),
  tool(
    "tmux",
    () => hasTmux,
    { path: "test/cli/screen.ci.test.ts" },
    { path: "test/cli/login.ci.test.ts", title: "on a terminal" },
    { path: "test/cli/operators.ci.test.ts", title: "on a terminal" },
    { path: "test/walkthroughs/walkthroughs.ci.test.ts", title: "on a terminal" },
  ),
  tool("less", () => hasLess, { path: "test/cli/screen.ci.test.ts", title: "a page at a time" }),
  tool("zsh", () => hasShell("zsh")),
  tool("fish", () => hasShell("fish")),

  program(
    "helm",
    { path: "test/deploy/helm.ci.test.ts" },
    { path: "test/deploy/zones.ci.test.ts" },
    { path: "test/deploy/backup-upload.ci.test.ts", title: "chart" },
  ),
  program("rclone", { path: "test/deploy/backup-upload.ci.test.ts" }),
  program("minio", { path: "test/deploy/backup-upload.ci.test.ts" }),
  tool(
    "kubectl",
    hasKubectl,
    { path: "test/deploy/kubernetes.ci.test.ts" },
    { path: "test/deploy/helm.ci.test.ts" },
    { path: "test/deploy/zones.ci.test.ts" },
  ),
  program("prometheus", { path: "test/deploy/monitoring.ci.test.ts" }),
  program("promtool", { path: "test/cluster/metrics.ci.test.ts", title: "Prometheus" }),
  tool("systemd-analyze", hasSystemdAnalyze, { path: "test/deploy/systemd.ci.test.ts" }),
  ...(["nginx", "haproxy"] as const).map((name) =>
    tool(name, () => proxyProgram(name) !== undefined, { path: "test/proxies/", title: name }),
  ),
  // Docker or Podman, with an image named quorate.
  tool("image", () => findEngine() !== undefined, { path: "test/jepsen/containers.nightly.test.ts" }),
  // `docker compose`, with that image and the previous release's, named quorate:previous.
  tool("compose", hasCompose, { path: "test/deploy/compose.nightly.test.ts" }),

  program("etcdctl", { path: "test/cli/etcdctl-habits.ci.test.ts" }),
  program("jq"),
  program("curl", { path: "test/etcd/clients.ci.test.ts", title: "curl" }),
  tool("python3-etcd3", () => pythonWithEtcd() !== undefined, {
    path: "test/etcd/clients.ci.test.ts",
    title: "Python",
  }),
  tool("python3-grpcio", () => pythonWithGrpc() !== undefined, {
    path: "test/cluster/python-locks.ci.test.ts",
    title: "failover",
  }),
  tool("go-etcd-client", hasGoClient, { path: "test/etcd/go-driver/" }),
  tool(
    "postgresql",
    () => postgresPrograms() !== undefined,
    {
      path: "test/gate/",
      title: "PostgreSQL",
    },
    { path: "test/checkers/postgresql.ci.test.ts" },
    { path: "test/checkers/postgres-example.ci.test.ts" },
  ),

  tool(
    "faketime",
    () => existsSync(FAKETIME),
    { path: "test/runbooks/clock-jump.nightly.test.ts" },
    { path: "jepsen-style/src/cluster/wall-clocks.test.ts" },
  ),
  tool("strace", () => spawnSync("strace", ["--version"]).status === 0, {
    path: "test/runbooks/slow-disk.nightly.test.ts",
  }),
  tool(
    "root",
    () => SmallDisk.isPossible,
    { path: "test/runbooks/full-disk.nightly.test.ts" },
    { path: "test/cluster/backups.ci.test.ts", title: "disk is full" },
    { path: "test/cluster/default-files.ci.test.ts", title: "on a small disk" },
  ),
  tool(
    "linux",
    () => process.platform === "linux",
    { path: "test/etcd/moving.nightly.test.ts", title: "TLS" },
    { path: "test/fuzz/large-store.nightly.test.ts" },
    { path: "test/cluster/many-watchers.nightly.test.ts" },
    { path: "test/cluster/temporary-files.nightly.test.ts" },
    { path: "test/cluster/disk-faults.ci.test.ts" },
  ),
  program("script", { path: "test/cli/job-environment.ci.test.ts", title: "on a terminal" }),
  tool("setpriv", canDropKill, { path: "test/cli/job-environment.ci.test.ts", title: "another user" }),
  tool("network-namespaces", () => TwoMachines.isPossible, { path: "test/access/shipped-setups.ci.test.ts" }),
  tool(
    "/proc",
    () => existsSync("/proc/self/fd"),
    {
      path: "server/src/storage/background-freeing.ci.test.ts",
    },
    { path: "test/cli/job-environment.ci.test.ts", title: "on Linux" },
  ),
  tool(
    "/dev/full",
    () => existsSync("/dev/full"),
    { path: "test/cli/output.ci.test.ts", title: "a full device" },
    { path: "test/checkers/check-file.ci.test.ts", title: "exits 4" },
  ),
];
