import { expect } from "vitest";
import type { LocalCluster } from "./local-cluster.ts";
import { waitForReadiness } from "./readiness.ts";
import { SERVER } from "./server-run.ts";

/** Stops a node, starts it with `program`, and waits until it is ready. */
export async function restart(cluster: LocalCluster, index: number, program: string): Promise<void> {
  expect(await cluster.shutDown(index)).toBe(0);
  cluster.program = program;
  cluster.launch(index);
  await waitForReadiness(cluster, index);
}

/**
 * If QUORATE_UPGRADE_FROM is the path of an older server's main.js, each restart upgrades a node to the
 * current version.
 */
export const before = process.env.QUORATE_UPGRADE_FROM ?? SERVER;
