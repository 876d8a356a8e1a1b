import { isOperation } from "../../operations/calls.ts";
import type { NodeInfo } from "../../operations/node-info.ts";
import type { Client } from "../../operations/origin.ts";
import { apiBounds } from "../bounds.ts";
import type { StreamMonitor } from "./checked-method.ts";
import { type EtcdError, etcdError } from "./errors.ts";
import type { StreamMethod, UnaryMethod } from "./method.ts";
import { toEtcdError } from "./serving.ts";

/** Milliseconds between two checks for a leader. */
const CHECK_MS = 25;
/** Maximum delay between retries, in milliseconds, while a leader is known but is not accepting requests. */
const PAUSE_MAX_MS = 400;

/**
 * Handles leader loss as etcd does. etcd clients never retry writes, and some never retry at all, so requests
 * wait for the election. Streams stay open unless their client requires a leader.
 */
export class LeaderLoss {
  readonly #node: Pick<NodeInfo, "leader" | "leaderlessMs">;
  readonly #timeoutMs: number;
  /** For each open stream that requires a leader, the function that ends it. */
  readonly #streams = new Set<(error: EtcdError) => void>();
  #checks: NodeJS.Timeout | undefined;

  constructor(node: Pick<NodeInfo, "leader" | "leaderlessMs">, electionTimeoutMs: number) {
    this.#node = node;
    this.#timeoutMs = apiBounds.etcdLeaderlessTimeouts * electionTimeoutMs;
  }

  get #isCutOff(): boolean {
    return this.#node.leaderlessMs >= this.#timeoutMs;
  }

  /**
   * Retries an attempt that failed with NO_QUORUM, which guarantees that it changed nothing. A partitioned
   * node fails without waiting, so that clients switch to another node.
   */
  async retryOnLeaderLoss<Response>(
    client: Pick<Client, "isGone">,
    attempt: () => Promise<Response>,
  ): Promise<Response> {
    let deadlineMs: number | undefined;
    for (let pauseMs = CHECK_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS)) {
      try {
        return await attempt();
      } catch (thrown) {
        if (toEtcdError(thrown).outcome !== "NO_QUORUM") throw thrown;
        deadlineMs ??= performance.now() + this.#timeoutMs;
        do {
          if (this.#isCutOff || performance.now() >= deadlineMs) throw thrown;
          await new Promise((later) => setTimeout(later, this.#node.leader === 0 ? CHECK_MS : pauseMs));
          if (client.isGone) throw thrown;
        } while (this.#node.leader === 0);
      }
    }
  }

  /**
   * Wraps a method to handle leader loss. Only unary calls that map to one key or lease operation are
   * retried, because other calls may make several changes.
   */
  wrapMethod(method: UnaryMethod | StreamMethod): UnaryMethod | StreamMethod {
    if ("open" in method || !isOperation(method.call)) return method;
    return {
      ...method,
      serve: (request, client) => this.retryOnLeaderLoss(client, () => method.serve(request, client)),
    };
  }

  /** Ends a stream whose client requires a leader, once the node has long been without one. */
  readonly monitor: StreamMonitor = ({ needsLeader }, end) => {
    if (needsLeader === true) {
      this.#streams.add(end);
      this.#checks ??= setInterval(() => this.#check(), CHECK_MS * 10).unref();
    }
    return () => void this.#streams.delete(end);
  };

  #check(): void {
    if (this.#isCutOff) for (const end of this.#streams) end(etcdError("noLeader"));
    if (this.#streams.size > 0) return;
    clearInterval(this.#checks);
    this.#checks = undefined;
  }
}
