import { Reads } from "../../../server/src/node/requests/reads.js";
import { RaftCore } from "../../../server/src/raft/core.js";
import { Raft } from "../../../server/src/raft/raft.js";
import type { Process } from "../world/process.js";
import { currentProcess } from "../world/world.js";

/** Callbacks for the steps of a linearizable read, with the process in which each happens. */
export interface ReadListener {
  /** Called when a node requests a read index from Raft. */
  began(process: Process, context: number): void;
  /** Called when a leader confirms the read index for request `context` of node `nodeId`. */
  confirmed(process: Process, nodeId: number, context: number, index: number): void;
  /** Called when a node receives a client's read. Returns a function to call once the read is served. */
  collected(process: Process): () => void;
}

const plainReadIndex = Raft.prototype.readIndex;
const plainGrant = RaftCore.prototype.grantRead;
const plainCollect = Reads.prototype.collect;

/** Reports every linearizable read of every server. */
export function observeReads(told: ReadListener): void {
  Raft.prototype.readIndex = function (this: Raft, context): void {
    told.began(currentProcess(), context);
    plainReadIndex.call(this, context);
  };
  RaftCore.prototype.grantRead = function (this: RaftCore, from, context, index): void {
    told.confirmed(currentProcess(), from, context, index);
    plainGrant.call(this, from, context, index);
  };
  Reads.prototype.collect = function (this: Reads, fresh, isKeepAlive): void {
    const served = told.collected(currentProcess());
    const counted: typeof fresh = (failure) => {
      if (failure === undefined) served();
      fresh(failure);
    };
    plainCollect.call(this, counted, isKeepAlive);
  };
}
