import { Raft } from "../../../server/src/raft/raft.ts";
import { intercept } from "../method-observer.ts";
import { currentNetwork } from "../network/ambient.ts";
import { currentProcess } from "../world/world.ts";
import type { Scene } from "./scene.ts";

intercept(Raft.prototype, "step", ({ given, proceed }) => {
  const [, message] = given;
  if ("commitIndex" in message && currentNetwork().lagging.has(currentProcess().host))
    given[1] = { ...message, commitIndex: 0 };
  proceed();
});

/**
 * A follower stays in contact with its leader, but applies no new entry, as if it were working through a
 * backlog. A slow link would not do: the follower notices late heartbeats, and cancels its watches.
 */
export function lagFor({ network, later }: Scene, host: string, durationMs: number): void {
  network.lagging.add(host);
  later(durationMs, "catches up", () => network.lagging.delete(host));
}
