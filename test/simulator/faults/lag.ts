import { Raft } from "../../../server/src/raft/raft.js";
import { currentNetwork } from "../network/ambient.js";
import { currentProcess } from "../world/world.js";
import type { Scene } from "./scene.js";

const { step } = Raft.prototype;
Raft.prototype.step = function (this: Raft, from, message) {
  const lags = "commitIndex" in message && currentNetwork().lagging.has(currentProcess().host);
  step.call(this, from, lags ? { ...message, commitIndex: 0 } : message);
};

/**
 * A follower stays in contact with its leader, but applies no new entry, as if it were working through a
 * backlog. A slow link would not do: the follower notices late heartbeats, and cancels its watches.
 */
export function lagFor({ network, later }: Scene, host: string, durationMs: number): void {
  network.lagging.add(host);
  later(durationMs, "catches up", () => network.lagging.delete(host));
}
