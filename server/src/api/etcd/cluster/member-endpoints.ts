import { bounds } from "../../../bounds.ts";
import { asBuffer, valueToBytes } from "../../../codec/bytes.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { Operations } from "../../../operations/operations.ts";
import { keyRange } from "../../../operations/ranges.ts";
import type { StateView } from "../../../operations/state-reader.ts";
import { type Key, keyOfCluster, type Put } from "../../../state-machine/index.ts";

type PublishingNode = Pick<NodeInfo, "onStop" | "readiness" | "status">;

/**
 * The members' etcd client URLs. Each member stores its URL in an internal key, which clients cannot access,
 * so that any node can list them all.
 */
export class MemberEndpoints {
  readonly #node: PublishingNode;
  readonly #operations: Operations;
  readonly #own: string;

  /** `own`: the URL of this node; "" if it does not serve the etcd API. */
  constructor(node: PublishingNode, operations: Operations, own: string) {
    this.#node = node;
    this.#operations = operations;
    this.#own = own;
  }

  /** Returns a member's URL, or undefined if it has not published one. */
  of(view: StateView, memberId: number): string | undefined {
    return (memberId === this.#node.status.id ? this.#own : stored(view, keyFor(memberId))) || undefined;
  }

  /** Stores this node's URL, or withdraws an earlier one, and retries until that has succeeded. */
  publish(): void {
    let timer: NodeJS.Timeout | undefined;
    let isStopped = false;
    const forget = this.#node.onStop(() => {
      isStopped = true;
      clearTimeout(timer);
    });
    const attempt = async (): Promise<void> => {
      // Publishing can fail, for example while there is no leader.
      const isKnown = await this.#publishOnce().catch(() => false);
      if (isKnown) forget();
      else if (!isStopped) timer = setTimeout(attempt, bounds.claimRetryMs).unref();
    };
    void attempt();
  }

  /** Returns whether the cluster now has the current value. */
  async #publishOnce(): Promise<boolean> {
    const { state, cluster } = this.#operations;
    const key = keyFor(this.#node.status.id);
    if (this.#own === "") {
      // Most nodes have no earlier URL to remove. The local state is enough to check that, once the node has
      // caught up.
      if (!this.#node.readiness.ready) return false;
      if (!(await state.afterApply((view) => stored(view, key)))) return true;
    }
    if ((await state.linearizableRead((view) => stored(view, key))) === this.#own) return true;
    const put: Put = {
      kind: "put",
      key,
      value: this.#own,
      lease: 0,
      sequential: false,
      returnPrevious: false,
      ignoreValue: false,
      ignoreLease: false,
    };
    return await cluster.putInternal(put);
  }
}

function stored(view: StateView, key: Key): string | undefined {
  const found = view.read(keyRange(key));
  const value = found.kind === "range" ? found.entries[0]?.entry?.value : undefined;
  return value === undefined ? undefined : asBuffer(valueToBytes(value)).toString("latin1");
}

function keyFor(memberId: number): Key {
  return keyOfCluster(`etcd/${memberId}`);
}
