import { type LogPosition, Raft } from "../../../server/src/raft/index.ts";
import { after } from "../method-observer.ts";
import type { Process } from "../world/process.ts";
import { currentProcess } from "../world/world.ts";

let told: (process: Process, position: LogPosition) => void = () => undefined;

/** Registers a listener for the entries with commands that leaders append. */
export function observeAppends(listener: typeof told): void {
  told = listener;
}

after(Raft.prototype, "propose", (_raft, _given, proposal) => {
  if (proposal.accepted) told(currentProcess(), proposal);
});
