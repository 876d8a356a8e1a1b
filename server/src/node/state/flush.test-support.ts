import { setTimeout as sleep } from "node:timers/promises";
import type { StateKeeper } from "./state-keeper.ts";

/** Begins a write and a sync, as the node does periodically. */
export function beginFlush({ flusher }: StateKeeper): void {
  flusher.requestSync();
  flusher.flushIfDue();
}

/** Resolves when everything that is applied is durable. */
export async function madeDurable(state: StateKeeper): Promise<void> {
  while (state.flusher.durableIndex < state.appliedIndex) {
    beginFlush(state);
    await sleep(1);
  }
}
