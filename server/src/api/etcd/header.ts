import type { Written } from "#proto";
import type { ResponseHeader } from "#proto/etcd";
import type { NodeInfo } from "../../operations/node-info.ts";
import type { StateReader } from "../../operations/state-reader.ts";

/** Makes the header that every response of etcd's API has. */
export class Headers {
  readonly #node: Pick<NodeInfo, "status">;
  readonly #state: Pick<StateReader, "revision">;
  readonly #clusterId: number;
  readonly #memberId: number;
  /** The newest revision in any response so far. */
  #newestRevision = 0;

  constructor(node: Pick<NodeInfo, "status">, state: Pick<StateReader, "revision">, clusterId: number) {
    this.#node = node;
    this.#state = state;
    this.#clusterId = clusterId;
    this.#memberId = node.status.id;
  }

  /** The header of a response at `revision`. */
  at(revision: number): Written<ResponseHeader> {
    if (revision > this.#newestRevision) this.#newestRevision = revision;
    return {
      $typeName: "etcdserverpb.ResponseHeader",
      clusterId: this.#clusterId,
      memberId: this.#memberId,
      revision,
      raftTerm: this.#node.status.term,
    };
  }

  /**
   * The header of a response that is not tied to a revision. While a log entry is partly applied, it uses the
   * newest revision reported so far instead of waiting.
   */
  now(): Written<ResponseHeader> {
    return this.at(this.#state.revision ?? this.#newestRevision);
  }
}
