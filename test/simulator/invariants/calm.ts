import type { ClientEvent, NodeView } from "../observation.ts";
import { violated } from "./violation.ts";

/**
 * Maximum number of sequential network hops for one operation, including a redirect of its client to the
 * leader.
 */
const HOPS = 12;
/** Maximum number of operations in flight across all clients, each in a separate log entry. */
const ENTRIES_AT_ONCE = 40;
/** Milliseconds allowed for a rejected first attempt and the backoff before the retry. */
const RETRY_MS = 250;
/** Assumed upper bound on a random delay, as a multiple of its mean. One delay in 20,000 exceeds it. */
const LONG_DELAY = 10;

/** The parameters that determine operation latency. */
export interface CalmConditions {
  readonly latencyMs: number;
  readonly jitterMs: number;
  readonly turnDelayMs: number;
  readonly syncMs: number;
  /** Maximum AppendEntries in flight from the leader to one follower. */
  readonly appendsAtOnce: number;
}

/**
 * Maximum latency of an operation without faults, in milliseconds. Assumes that each message has the longest
 * possible delay, and that the operation queues behind all others, which the leader replicates a few entries
 * per sync. Members must apply committed entries within the same time.
 */
export function calmLatencyMs(conditions: CalmConditions): number {
  const { latencyMs, jitterMs, turnDelayMs, syncMs, appendsAtOnce } = conditions;
  const linkMs = 1.5 * latencyMs;
  const lateMs = linkMs + LONG_DELAY * (jitterMs + turnDelayMs);
  const usualMs = linkMs + jitterMs + 2 * turnDelayMs;
  const rounds = Math.ceil(ENTRIES_AT_ONCE / appendsAtOnce);
  return RETRY_MS + HOPS * lateMs + rounds * (2 * usualMs + 2 * syncMs);
}

/** Error codes that mean the cluster failed to serve an operation. */
const unserved: ReadonlySet<string> = new Set([
  "NO_QUORUM",
  "UNAVAILABLE",
  "DEADLINE_EXCEEDED",
  "OUTCOME_UNKNOWN",
]);

/** What to check during a fault-free period. */
export interface CalmScope {
  /** Ids of the members. */
  readonly members: ReadonlySet<number>;
  /**
   * Whether the named client was started with the address of a current member. Other clients may be unable to
   * connect.
   */
  readonly reaches: (client: string) => boolean;
  /** Whether nodes retain enough log entries for a member that was down to catch up without a snapshot. */
  readonly catchesUp: boolean;
}

interface Sample {
  readonly trueMs: number;
  readonly committedIndex: number;
}

/**
 * CALM: in a settled cluster without faults, the leader is stable, no node campaigns, every operation
 * succeeds or is legitimately rejected within a bound, and no member lags. Unlike at the end of a run, the
 * client load continues.
 */
export class CalmCheck {
  #scope: CalmScope | undefined;
  #leader: { readonly id: number; readonly term: number } | undefined;
  readonly #atMostMs: number;
  readonly #waiting = new Map<number, Extract<ClientEvent, { kind: "invoked" }>>();
  #samples: Sample[] = [];
  /** Number of fault-free periods, and of operations in them. */
  stretches = 0;
  operations = 0;

  constructor(conditions: CalmConditions) {
    this.#atMostMs = calmLatencyMs(conditions);
  }

  begins(scope: CalmScope): void {
    this.#scope = scope;
    this.stretches += 1;
  }

  ends(trueMs: number): void {
    this.#checkWaiting(trueMs);
    this.#scope = undefined;
    this.#leader = undefined;
    this.#waiting.clear();
    this.#samples = [];
  }

  /** Checks a node after it has handled an event. */
  stepped(node: NodeView): void {
    if (this.#scope?.members.has(node.id) !== true) return;
    const { id, name, role, term } = node;
    if (role === "preCandidate" || role === "candidate") {
      violated("CALM", `${name} stands for election while nothing is wrong`, { node: id, role, term });
    }
    if (role !== "leader") return;
    this.#leader ??= { id, term };
    if (this.#leader.id === id && this.#leader.term === term) return;
    violated("CALM", `${name} leads term ${term} while nothing was wrong with the leader before`, {
      node: id,
      term,
      before: this.#leader,
    });
  }

  event(event: ClientEvent): void {
    if (this.#scope === undefined) return;
    switch (event.kind) {
      case "invoked":
        if (this.#scope.reaches(event.client)) this.#waiting.set(event.operation, event);
        return;
      case "returned":
      case "failed":
      case "unknown":
        this.#ended(event);
        return;
      default:
        return;
    }
  }

  #ended(event: Extract<ClientEvent, { kind: "returned" | "failed" | "unknown" }>): void {
    const invoked = this.#waiting.get(event.operation);
    if (invoked === undefined) return;
    this.#waiting.delete(event.operation);
    this.operations += 1;
    this.#checkLatency(invoked, event.trueMs);
    if (event.kind === "returned" || !unserved.has(event.code)) return;
    const what = `${event.client}'s ${invoked.call.f}`;
    violated("CALM", `${what} ends with ${event.code} while nothing is wrong`, {
      ...event,
      call: invoked.call,
    });
  }

  #checkLatency(
    { client, operation, call, trueMs: sinceMs }: Extract<ClientEvent, { kind: "invoked" }>,
    nowMs: number,
  ): void {
    const tookMs = nowMs - sinceMs;
    // An append to a string takes two operations in sequence: a read and a put.
    const atMostMs = this.#atMostMs * (call.f === "append" ? 2 : 1);
    if (tookMs <= atMostMs) return;
    violated("CALM", `${client}'s ${call.f} takes ${Math.round(tookMs)} ms while nothing is wrong`, {
      operation,
      call,
      sinceMs,
      tookMs,
      atMostMs,
    });
  }

  #checkWaiting(trueMs: number): void {
    for (const invoked of this.#waiting.values()) this.#checkLatency(invoked, trueMs);
  }

  /** Called periodically during a fault-free period. `committedIndex` is the highest of any node. */
  poll(nodes: readonly NodeView[], committedIndex: number, trueMs: number): void {
    const scope = this.#scope;
    if (scope === undefined) return;
    this.#checkWaiting(trueMs);
    if (!scope.catchesUp) return;
    this.#samples.push({ trueMs, committedIndex });
    const old = this.#samples.findLast((sample) => sample.trueMs <= trueMs - this.#atMostMs);
    if (old === undefined) return;
    for (const node of nodes) {
      if (!scope.members.has(node.id) || node.appliedIndex >= old.committedIndex) continue;
      violated("CALM", `${node.name} lags more than ${this.#atMostMs} ms behind while nothing is wrong`, {
        node: node.id,
        applied: node.appliedIndex,
        committedThen: old.committedIndex,
      });
    }
  }
}
