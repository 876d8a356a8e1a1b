import { startingProblem } from "#common/health/starting-checks";
import { parseDurationMs } from "../arguments/duration.ts";
import { currentTls } from "../arguments/global-options.ts";
import { resolveConnection, withheldSettings } from "../client/reserved.ts";
import { hasResponded, waitForLeader } from "../cluster/leader-wait.ts";
import { nodeTable } from "../cluster/node-table.ts";
import { startingNodes } from "../cluster/starting-nodes.ts";
import { Surveyor } from "../cluster/survey.ts";
import { defineCommand } from "../command.ts";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { count } from "../output/quantity.ts";

/** `quorate status`: shows the role and progress of each node. Exits with code 3 if there is no leader. */
export const status = defineCommand({
  name: "status",
  summary: "Show every node: role, term, revision, version; exits 3 if there is no leader",
  options: {
    wait: {
      type: "string",
      value: "DURATION",
      describe: "How long to wait for a leader, for example while the nodes start",
    },
  },
  examples: [
    [
      "quorate status --output json",
      'Print JSON of the form {"nodes": [{name, endpoint, role, version, term, revision, appliedIndex, history, diskLow, memoryLow, problem}], "strangers": [endpoint]}',
    ],
  ],
  async run({ wait }, { terminal, output, options: given }) {
    const waitMs = wait === undefined ? 0 : parseDurationMs("wait", wait);
    const options = await resolveConnection(given);
    await using surveyor = await Surveyor.open(options);
    const cluster = await waitForLeader(() => surveyor.poll({ detailed: false }), waitMs);
    const { strangers, leadership, membersProblem } = cluster;
    const starting = await startingNodes(cluster, currentTls(options));
    const ifStarting = (endpoint: string): string | undefined => {
      const found = starting.get(endpoint);
      return found && startingProblem(found);
    };
    const nodes = cluster.nodes.map(({ status, report, clock, clientProblem, askedAt, ...line }) => ({
      ...line,
      problem: line.problem && (ifStarting(line.endpoint) ?? line.problem),
    }));
    output.document(
      { nodes, strangers },
      () => `${nodeTable(nodes, { columns: terminal.columns, colors: output.colors }).join("\n")}\n`,
      nodes,
    );
    for (const { name, endpoint, problem } of nodes) {
      if (problem !== null) terminal.error(`quorate: ${name ?? endpoint} cannot be reached: ${problem}`);
    }
    for (const { name, clientProblem } of cluster.nodes) {
      if (clientProblem?.isFault)
        terminal.error(
          `quorate: ${name} runs, but does not respond at ${clientProblem.endpoint}: ${clientProblem.problem}`,
        );
    }
    if (membersProblem !== undefined && cluster.members.length === 0) {
      terminal.error(
        `quorate: only --endpoints are shown, because the member list is unavailable: ${membersProblem}`,
      );
    }
    for (const endpoint of leadership.state === "not-begun" ? [] : strangers) {
      const advice = ifStarting(endpoint) ?? "unless its node is about to join, remove it from --endpoints";
      terminal.error(`quorate: ${endpoint} does not respond and is not in the member list: ${advice}`);
    }
    if (new Set(nodes.flatMap(({ history }) => history ?? [])).size > 1) {
      terminal.error(
        "quorate: these nodes belong to different clusters, since their history IDs differ: check --endpoints",
      );
    }
    for (const { name } of nodes.filter(({ diskLow }) => diskLow === true)) {
      terminal.error(`quorate: ${name} is low on disk space: free some space, or puts will be rejected`);
    }
    for (const { name } of nodes.filter(({ memoryLow }) => memoryLow === true)) {
      terminal.error(
        `quorate: ${name} is low on memory: delete keys, or raise its heap limit; otherwise puts will be rejected`,
      );
    }
    if (leadership.state === "led") {
      if (leadership.isReachable) return;
      const doubt = hasResponded(cluster, leadership.leader)
        ? "it did not lead when it responded: the leader may be changing"
        : "it cannot be reached from here";
      terminal.error(`quorate: the other nodes report ${leadership.leader} as the leader, but ${doubt}`);
      return;
    }
    if (leadership.state === "not-begun") {
      throw new CommandFailure(
        exitCode.unavailable,
        "the cluster has not formed, or the nodes that respond have not joined it: all members in --initial-cluster must be running. `quorate doctor` says what is wrong",
      );
    }
    const reachable = nodes.filter((node) => node.role !== "unreachable").length;
    if (reachable === 0 && starting.size > 0) {
      throw new CommandFailure(
        exitCode.unavailable,
        `no node serves clients yet: ${starting.size} of ${nodes.length} are running, and waiting to form or join a cluster. \`quorate doctor\` says what to do`,
      );
    }
    const withheld = withheldSettings(options);
    if (withheld !== undefined) terminal.error(`quorate: ${withheld.problem}: ${withheld.advice}`);
    throw new CommandFailure(
      exitCode.unavailable,
      reachable === 0
        ? "no node can be reached; check --endpoints and that the nodes are running (`quorate dev` starts a local cluster)"
        : `there is no leader and no quorum: ${reachable} of ${count(nodes.length, "node")} can be reached`,
    );
  },
});
