import { Reads } from "../../../server/src/node/requests/reads.ts";
import { RaftCore } from "../../../server/src/raft/core.ts";
import { Raft } from "../../../server/src/raft/raft.ts";
import { before, intercept } from "../method-observer.ts";
import type { Process } from "../world/process.ts";
import { currentProcess } from "../world/world.ts";

/** Callbacks for the steps of a linearizable read, with the process in which each happens. */
export interface ReadListener {
  /** Called when a node requests a read index from Raft. */
  began(process: Process, context: number): void;
  /** Called when a leader confirms the read index for request `context` of node `nodeId`. */
  confirmed(process: Process, nodeId: number, context: number, index: number): void;
  /** Called when a node receives a client's read. Returns a function to call once the read is served. */
  collected(process: Process): () => void;
}

let told: ReadListener | undefined;

/** Reports every linearizable read of every server. */
export function observeReads(listener: ReadListener): void {
  told = listener;
}

before(Raft.prototype, "readIndex", (_raft, context) => told?.began(currentProcess(), context));

before(RaftCore.prototype, "grantRead", (_core, from, context, index) =>
  told?.confirmed(currentProcess(), from, context, index),
);

intercept(Reads.prototype, "collect", ({ given, proceed }) => {
  const served = told?.collected(currentProcess());
  const [fresh] = given;
  given[0] = (failure) => {
    if (failure === undefined) served?.();
    fresh(failure);
  };
  proceed();
});
