import { bounds } from "../bounds.ts";
import type { Node } from "../node/node.ts";
import {
  type Auth,
  type ClientInfo,
  type CommandBody,
  GROWTH_STOPPED_BYTES,
  type Key,
  type LeaseId,
  type StateMachine,
} from "../state-machine/index.ts";
import { errorOf } from "./errors.ts";
import { checkStatus } from "./leases/lease-visibility.ts";
import { type RequestLimits, requestLimitsOf } from "./limits/mutation-limits.ts";

/**
 * The state between two log entries. A view is valid only during the callback that receives it, and throws
 * afterwards: by then an entry may be half applied, or a snapshot may have replaced the state.
 */
export type StateView = Pick<
  StateMachine,
  | "appliedIndex"
  | "compactedRevision"
  | "continuedHistories"
  | "hash"
  | "historyBytes"
  | "historyId"
  | "keyCount"
  | "leaseCount"
  | "leasesAfter"
  | "limits"
  | "quota"
  | "quotas"
  | "read"
  | "revision"
  | "roughResultBytes"
  | "spaceBytes"
  | "timeOf"
>;

/** Gives the APIs read access to this node's state. */
export class StateReader {
  readonly #node: Pick<Node, "machine" | "read" | "afterApply">;

  constructor(node: Pick<Node, "machine" | "read" | "afterApply">) {
    this.#node = node;
  }

  /**
   * Users and their permissions. They change atomically, so they can be read while a log entry is partly
   * applied.
   */
  get auth(): Auth {
    return this.#node.machine.auth;
  }

  /**
   * Returns the process that opened a session, or undefined if it is unknown or the user may not see the
   * session. See {@link checkStatus} for `lockEntry`.
   */
  clientOf(user: string, id: LeaseId, lockEntry?: Key): ClientInfo | undefined {
    const { machine } = this.#node;
    const isVisible = checkStatus(machine, user, id, lockEntry) === undefined;
    return isVisible ? machine.leaseWithoutKeys(id)?.client : undefined;
  }

  /** Estimates how many bytes of stored values a write would return. */
  returnedBytesOf(body: CommandBody): number {
    return this.#node.machine.storedCostOf(body).returnedBytes;
  }

  /** The approximate number of sessions in the cluster. */
  get sessionCount(): number {
    return this.#node.machine.roughSessionCount;
  }

  /** The history ID, or "" if none has been assigned yet. */
  get historyId(): string {
    return this.#node.machine.historyId;
  }

  /** The request limits. They change atomically, so they can be read at any time. */
  get requestLimits(): RequestLimits {
    return requestLimitsOf(this.#node.machine.limits);
  }

  /**
   * The length of the longest key that a request may name. It covers keys that were stored under a higher
   * limit, and the byte that a client appends to one to read the next page.
   */
  get keyBytesMax(): number {
    return Math.max(this.requestLimits.requestBytesMax, this.#node.machine.longestKeyBytes + 1);
  }

  /** The members, as decimal ids, for which an administrator has raised the NOSPACE alarm. */
  get raisedAlarms(): readonly string[] {
    return this.#node.machine.limits.alarms ?? [];
  }

  /** Whether the store rejects puts for lack of space, or is about to, and no compaction can change that. */
  get isFull(): boolean {
    const { limits, roughLiveBytes } = this.#node.machine;
    const { spaceBytesMax } = limits;
    if (spaceBytesMax === GROWTH_STOPPED_BYTES) return true;
    const marginBytes = Math.min(
      this.requestLimits.valueBytesMax,
      (1 - bounds.spaceFullRatio) * spaceBytesMax,
    );
    return spaceBytesMax !== 0 && roughLiveBytes > spaceBytesMax - marginBytes;
  }

  /** The current revision, for callers that cannot wait; undefined while an entry is half applied. */
  get revision(): number | undefined {
    const { machine } = this.#node;
    return machine.isApplied ? machine.revision : undefined;
  }

  /**
   * Reads the local state, which may lag behind the leader's. Waits only if an entry is partly applied.
   * @throws RequestError if that wait fails. Errors from `read` are rethrown.
   */
  afterApply<Found>(read: (view: StateView) => Found): Promise<Found> {
    return new Promise((resolve, reject) => {
      this.#node.afterApply((failure) => {
        // A node that has stopped, such as a member that removed itself, still has its last state.
        if (failure === undefined || this.#node.machine.isApplied) this.#view(read, resolve, reject);
        else reject(errorOf(failure));
      });
    });
  }

  /**
   * Reads a state that includes every write acknowledged before this call.
   * @throws RequestError if there is no quorum. Errors from `read` are rethrown.
   */
  linearizableRead<Found>(read: (view: StateView) => Found): Promise<Found> {
    return new Promise((resolve, reject) => {
      this.#node.read((failure) => {
        if (failure === undefined) this.#view(read, resolve, reject);
        else reject(errorOf(failure));
      });
    });
  }

  /**
   * Waits, as a linearizable read does, until the state includes every acknowledged write. Resolves to false
   * if no quorum confirms that within `timeoutMs`.
   */
  catchUp(timeoutMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(false), timeoutMs);
      this.#node.read((failure) => {
        clearTimeout(timer);
        resolve(failure === undefined);
      });
    });
  }

  #view<Found>(
    read: (view: StateView) => Found,
    resolve: (found: Found) => void,
    reject: (thrown: unknown) => void,
  ): void {
    const { proxy, revoke } = Proxy.revocable<StateView>(this.#node.machine, forwarding);
    try {
      resolve(read(proxy));
    } catch (thrown) {
      reject(thrown);
    } finally {
      revoke();
    }
  }
}

/** Private fields need the state machine itself as `this`. */
const forwarding: ProxyHandler<StateView> = {
  get(machine, name) {
    const member: unknown = Reflect.get(machine, name);
    return typeof member === "function" ? member.bind(machine) : member;
  },
};
