import { setTimeout as sleep } from "node:timers/promises";
import { QuorateError } from "#sdk";
import type { StartedCluster } from "../cluster/started-cluster.ts";
import type { Nemesis } from "./nemesis.ts";

/**
 * How long a change may take, in milliseconds: other faults may delay it, or keep the node from catching up.
 */
const CHANGE_TIMEOUT_MS = 60_000;
/** How long one attempt may take, in milliseconds. */
const ATTEMPT_TIMEOUT_MS = 2_000;
/** Pause between two attempts, in milliseconds. */
const RETRY_PAUSE_MS = 250;
/**
 * How long a removed node may take to learn of its removal, in milliseconds: with other faults it may never
 * do so.
 */
const END_TIMEOUT_MS = 5_000;

/** Exit code of a server that learns of its removal. */
const EXIT_REMOVED = 0;

/**
 * Adds a voter, which may become leader, and then removes it. If a membership change times out, it is
 * recorded as a cluster problem and the run continues.
 */
export const membership: Nemesis<StartedCluster> = {
  name: "membership",
  strike: async (cluster) => {
    const { observer } = cluster;
    const { server, peerAddress } = await cluster.newcomer();
    const { name } = server;
    const options = { timeoutMs: ATTEMPT_TIMEOUT_MS };
    const isMember = async (): Promise<boolean> =>
      (await observer.members(options)).some((member) => member.name === name);
    const join = async (): Promise<void> => {
      const isAdded = await change(cluster, `${name} added`, async () => {
        await observer.addMember(name, peerAddress, options);
        return true;
      });
      if (!isAdded) return;
      server.start();
      await change(
        cluster,
        `${name} promoted`,
        async () => !(await observer.promoteMember(name, options)).learner,
      );
    };
    server.expectExit(EXIT_REMOVED);
    const joined = join();
    // `heal` reports the error.
    joined.catch(() => undefined);
    return {
      description: `added ${name}`,
      heal: async () => {
        try {
          await joined;
          await change(cluster, `${name} removed`, async () => {
            if (await isMember()) await observer.removeMember(name, options);
            return !(await isMember());
          });
        } finally {
          await server.awaitEnd(END_TIMEOUT_MS);
        }
      },
    };
  },
};

/**
 * Retries a membership change until it is known to have succeeded. After {@link CHANGE_TIMEOUT_MS}, records a
 * cluster problem and resolves to false.
 */
async function change(
  cluster: StartedCluster,
  what: string,
  isDone: () => Promise<boolean>,
): Promise<boolean> {
  const deadline = performance.now() + CHANGE_TIMEOUT_MS;
  let last = "";
  while (performance.now() < deadline) {
    try {
      if (await isDone()) return true;
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      last = `: ${error.message}`;
    }
    await sleep(RETRY_PAUSE_MS);
  }
  cluster.recordViolation(`timed out after ${CHANGE_TIMEOUT_MS} ms waiting for "${what}"${last}`);
  return false;
}
