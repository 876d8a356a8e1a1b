import { randomInt } from "node:crypto";
import { createServer } from "node:net";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { type ClusterPlan, localHost, planCluster } from "./node-plan.ts";

/**
 * The range for the base port. It is below the ephemeral ports (32,768 and up), where an outgoing connection
 * could take a node's port before the node listens or while it is stopped.
 */
const PORT_MIN = 20_000;
const PORT_MAX = 32_000;

/**
 * How many ranges to try: with half of a machine's ports taken, all attempts fail with a chance of one in a
 * million.
 */
const RANGES_TRIED_MAX = 20;

/**
 * Finds a base port for which all ports of a local cluster are free, including the etcd API ports if `etcd`
 * is set.
 *
 * @throws CommandFailure (usage) when none is found.
 */
export async function freePort(nodes: number, etcd = false): Promise<number> {
  for (let tried = 0; tried < RANGES_TRIED_MAX; tried += 1) {
    const port = randomInt(PORT_MIN, PORT_MAX);
    try {
      await checkPortsFree(planCluster({ nodes, port, dataDir: ".", etcd }));
      return port;
    } catch {
      // A port in this range is in use.
    }
  }
  throw new CommandFailure(
    exitCode.usage,
    "no range of free ports was found for the cluster; choose one with --port",
  );
}

/**
 * Checks that all planned ports are free before any node starts.
 *
 * @throws CommandFailure (usage) naming the first unavailable port, and suggesting `portOption`.
 */
export async function checkPortsFree(plan: ClusterPlan, portOption = "--port"): Promise<void> {
  for (const { name, ports } of plan.nodes) {
    for (const { port, purpose } of ports) {
      const problem = await listenProblem(port);
      if (problem === undefined) continue;
      const reason = problem === "EADDRINUSE" ? "is in use" : `is not available (${problem})`;
      throw new CommandFailure(
        exitCode.usage,
        `port ${port} (${name}, ${purpose}) ${reason}: stop the process that uses it, for example another \`quorate dev\`, or choose other ports with ${portOption}`,
      );
    }
  }
}

function listenProblem(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host: localHost, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}
