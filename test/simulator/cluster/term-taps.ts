import type { Message } from "../../../server/src/raft/index.ts";
import { Raft } from "../../../server/src/raft/raft.ts";
import { after } from "../method-observer.ts";
import type { Process } from "../world/process.ts";
import { currentProcess } from "../world/world.ts";

type TermListener = (process: Process, term: number) => void;

let told: TermListener = () => undefined;

/**
 * Registers a listener that receives the sender's current term right after a server's Raft core processes
 * each message.
 */
export function observeTerms(then: TermListener): void {
  told = then;
}

after(Raft.prototype, "step", (_raft, [, message]) => {
  const term = termOfSender(message);
  if (term !== undefined) told(currentProcess(), term);
});

/**
 * Returns the sender's term. Returns undefined for reads, which have no term, and for votes, because a
 * candidate may be ignored and a pre-vote carries a future term.
 */
function termOfSender(message: Message): number | undefined {
  switch (message.kind) {
    case "appendEntries":
    case "appendEntriesResult":
    case "heartbeat":
    case "heartbeatResult":
    case "installSnapshot":
    case "timeoutNow":
      return message.term;
    default:
      return undefined;
  }
}
