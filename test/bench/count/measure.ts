import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { commandOf, sdkUrlOf } from "../../built-checkout.ts";
import { freePorts } from "../../free-ports.ts";
import { CountedProcess, ring } from "./counted-process.ts";
import type { CallName, ClientTask, Plan, Role } from "./plan.ts";
import type { Profile } from "./profile.ts";

const CLIENT = fileURLToPath(import.meta.resolve("./client.ts"));
const nodes = ring.filter((name) => name !== "client");
type NodeName = (typeof nodes)[number];
const listeners = ["client", "peer", "http"] as const;

/** What a window of one call cost one process. */
export interface Count extends Profile {
  readonly call: CallName;
  readonly role: Role;
  /** Allocated on the JavaScript heap. */
  readonly bytes: number;
}

/** Runs three nodes and a client of a built checkout, and returns a count for each call and role. */
export async function measure(checkout: string, plan: Plan, signal: AbortSignal): Promise<Count[]> {
  const dir = mkdtempSync(join(tmpdir(), "count-"));
  const ports = await freePorts(nodes.length * listeners.length);
  const address = (name: NodeName, listener: (typeof listeners)[number]): string =>
    `127.0.0.1:${ports[nodes.indexOf(name) * listeners.length + listeners.indexOf(listener)]}`;
  const start = (name: NodeName): CountedProcess => {
    const flags = [
      ...["--name", name, "--data-dir", "data", "--leader-priority", name === "leader" ? "100" : "0"],
      ...["--initial-cluster", nodes.map((each) => `${each}=${address(each, "peer")}`).join(",")],
      ...listeners.flatMap((listener) => [`--${listener}-listen`, address(name, listener)]),
    ];
    return new CountedProcess(name, [commandOf(checkout, "quorate-server"), ...flags], dir, plan);
  };
  await using leader = start("leader");
  await using follower = start("follower");
  await using other = start("other-follower");
  const task: ClientTask = {
    sdk: sdkUrlOf(checkout),
    leaderEndpoint: address("leader", "client"),
    serverPids: [leader.pid, follower.pid, other.pid],
    calls: plan.calls,
  };
  await using client = new CountedProcess("client", [CLIENT, JSON.stringify(task)], dir, plan);
  await Promise.race([leader.ended, follower.ended, other.ended, client.ended, once(signal, "abort")]);
  signal.throwIfAborted();
  const processes = { leader, follower, client };
  return plan.calls.flatMap((call, at) =>
    plan.roles.map((role) => ({ call, role, ...processes[role].window(at + 1) })),
  );
}
