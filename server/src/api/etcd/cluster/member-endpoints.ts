import { bounds } from "../../../bounds.js";
import { asBuffer, valueToBytes } from "../../../codec/bytes.js";
import { OPERATOR_FORMAT } from "../../../codec/command-format.js";
import type { Node } from "../../../node/node.js";
import { sessionless } from "../../../node/requests/proposals.js";
import { freshly } from "../../../operations/fresh-state.js";
import { keyRange } from "../../../operations/ranges.js";
import { type Key, keyOfCluster, type Put } from "../../../state-machine/index.js";

type PublishingNode = Pick<Node, "machine" | "memberList" | "onStop" | "read" | "status" | "submit">;

/**
 * Where etcd's clients reach the members. Each member keeps its own endpoint in an entry of the cluster's
 * own, which no client can reach, so that every node can tell all of them.
 */
export class MemberEndpoints {
  readonly #node: PublishingNode;
  readonly #own: string;

  /** `own`: the URL of this node. */
  constructor(node: PublishingNode, own: string) {
    this.#node = node;
    this.#own = own;
  }

  /** The URL of a member; undefined if it has told none. To be asked when no entry is applied in part. */
  of(memberId: number): string | undefined {
    if (memberId === this.#node.status.id) return this.#own;
    return this.#stored(keyFor(memberId));
  }

  /** Tells the cluster where this node is, and tries again until it knows. */
  publish(): void {
    let timer: NodeJS.Timeout | undefined;
    let isStopped = false;
    const forget = this.#node.onStop(() => {
      isStopped = true;
      clearTimeout(timer);
    });
    const attempt = async (): Promise<void> => {
      // It fails while there is no leader, for example.
      const isKnown = await this.#publishOnce().catch(() => false);
      if (isKnown) forget();
      else if (!isStopped) timer = setTimeout(attempt, bounds.claimRetryMs).unref();
    };
    void attempt();
  }

  /** Returns whether the cluster knows. */
  async #publishOnce(): Promise<boolean> {
    const { memberList, status } = this.#node;
    const key = keyFor(status.id);
    const known = await freshly(this.#node, () => this.#stored(key));
    if (known === this.#own) return true;
    const { isOn } = this.#node.machine.auth;
    if (isOn && !memberList.understands(OPERATOR_FORMAT)) return false;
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
    const command = isOn ? { ...sessionless(put), byOperator: true as const } : sessionless(put);
    return await new Promise((resolve) =>
      this.#node.submit(command, (outcome) => resolve(outcome.kind === "put")),
    );
  }

  #stored(key: Key): string | undefined {
    const found = this.#node.machine.read(keyRange(key));
    const value = found.kind === "range" ? found.entries[0]?.entry?.value : undefined;
    return value === undefined ? undefined : asBuffer(valueToBytes(value)).toString("latin1");
  }
}

function keyFor(memberId: number): Key {
  return keyOfCluster(`etcd/${memberId}`);
}
