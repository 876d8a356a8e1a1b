import { type LogPosition, Raft } from "../../../server/src/raft/index.js";
import { after } from "../method-observer.js";
import type { Process } from "../world/process.js";
import { currentProcess } from "../world/world.js";

let told: (process: Process, position: LogPosition) => void = () => undefined;

/** Registers a listener for the entries with commands that leaders append. */
export function observeAppends(listener: typeof told): void {
  told = listener;
}

after(Raft.prototype, "propose", (_raft, _given, proposal) => {
  if (proposal.accepted) told(currentProcess(), proposal);
});
