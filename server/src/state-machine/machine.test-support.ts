import { authKey, authOnKey, authValue } from "./auth/auth-records.ts";
import type {
  Command,
  CommandBody,
  Compare,
  DeleteRange,
  Fence,
  Grant,
  Put,
  Range,
  Relation,
  Stamp,
  Txn,
  TxnOperation,
} from "./command.ts";
import type { Change, HistoryReader } from "./keys/entry.ts";
import type { Key } from "./keys/key.ts";
import type { Value } from "./keys/value.ts";
import { type LeaseBounds, leaseBounds } from "./limits.ts";
import type { RangeResult, Result } from "./results/result.ts";
import { applyLeases, type LeaseImage, type StateDelta, type StateImage } from "./state-image.ts";
import { type Applied, StateMachine } from "./state-machine.ts";

/** A state machine for tests, with a disk in memory. Each command is a log entry of its own. */
export class TestMachine {
  readonly disk: MemoryDisk;
  machine: StateMachine;
  term = 1;
  stamp: Stamp | undefined;
  applied: Applied = { results: [], changes: [], leasesGranted: [], leasesEnded: [] };
  readonly #bounds: LeaseBounds;

  constructor(bounds: Partial<LeaseBounds> = {}, inMemory: Omit<HistoryReader, "change"> = {}) {
    this.disk = Object.assign(new MemoryDisk(), inMemory);
    this.#bounds = { ...leaseBounds, ...bounds };
    this.machine = new StateMachine(this.disk, this.#bounds);
  }

  /** Applies one command outside any session. */
  run(body: CommandBody, fence?: Fence): Result {
    return this.command({ sessionId: 0, sequence: 0, lowestPending: 0, fence, body });
  }

  /** Applies one command in its own log entry. */
  command(command: Command): Result {
    this.applied = this.machine.apply(
      this.machine.appliedIndex + 1,
      this.term,
      [command],
      undefined,
      this.stamp,
    );
    const result = this.applied.results[0];
    if (result === undefined) throw new Error("a command had no result");
    return result;
  }

  /** Applies one command on a session. */
  on(sessionId: number, sequence: number, body: CommandBody, lowestPending = 1, fence?: Fence): Result {
    return this.command({ sessionId, sequence, lowestPending, fence, body });
  }

  /** Records a feature level, as a member does. */
  reachLevel(level: number): void {
    const addresses = { peerAddress: "h:1", clientEndpoint: "h:2" };
    this.run({
      kind: "member",
      memberId: 1,
      name: "n1",
      ...addresses,
      incarnation: "aa",
      format: level,
      clusterLevel: level,
    });
  }

  /** Turns authentication on, with these users as administrators. */
  enableAuth(...users: readonly string[]): this {
    this.run(put(authKey("role", "all"), authValue<"role">({ administrator: true, rules: [] })));
    for (const user of users) {
      this.run(put(authKey("user", user), authValue<"user">({ id: user, roles: ["all"] })));
    }
    this.run(put(authOnKey, "1"));
    return this;
  }

  /** Applies one command outside any session, attributed to its user. */
  by(user: string, body: CommandBody): Result {
    const sessionless = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
    return this.command({ ...sessionless, user, attributed: true });
  }

  /** Grants a lease and returns its id. */
  lease(options: Partial<Grant> = {}): number {
    const result = this.run({ kind: "grant", ttlMs: 10_000, lease: 0, session: false, ...options });
    if (result.kind !== "grant") throw new Error(`no lease: ${JSON.stringify(result)}`);
    return Number(result.lease);
  }

  session(): number {
    return this.lease({ session: true });
  }

  /** Reads a range. Throws if the read fails. */
  range(key: Key, options: Partial<Range> = {}): RangeResult {
    const result = this.machine.read(range(key, options));
    if (result.kind === "error") throw new Error(`${result.code}: ${result.message}`);
    return result;
  }

  /** Returns a key's value as text, or undefined if the key does not exist. */
  text(key: Key, revision = 0): string | undefined {
    const entry = this.range(key, { revision }).entries[0]?.entry;
    return entry === undefined ? undefined : textOf(entry.value);
  }

  flush(): void {
    this.disk.write(this.machine.takeDelta());
    this.machine.changeLog.trim(this.machine.lastSeq);
  }

  /** Restarts from what is on disk. */
  restart(): void {
    this.machine = StateMachine.restore(this.disk.image(), this.disk, this.#bounds);
  }
}

/** An in-memory stand-in for the on-disk state store. */
export class MemoryDisk {
  readonly #changes = new Map<number, Change>();
  readonly #leases = new Map<LeaseImage["id"], LeaseImage>();
  #last: StateDelta | undefined = undefined;
  #members: StateDelta["members"] = undefined;
  #quotas: StateDelta["quotas"] = undefined;
  #limits: StateDelta["limits"] = undefined;
  #historyId: StateDelta["historyId"] = undefined;

  write(delta: StateDelta): void {
    for (const change of delta.changes) this.#changes.set(change.seq, { ...change, previous: undefined });
    for (const seq of delta.forgotten) this.#changes.delete(seq);
    applyLeases(this.#leases, delta);
    this.#members = delta.members ?? this.#members;
    this.#quotas = delta.quotas ?? this.#quotas;
    this.#limits = delta.limits ?? this.#limits;
    this.#historyId = delta.historyId ?? this.#historyId;
    this.#last = delta;
  }

  change(seq: number): Change | undefined {
    return this.#changes.get(seq);
  }

  get changeCount(): number {
    return this.#changes.size;
  }

  image(): StateImage {
    if (this.#last === undefined) throw new Error("nothing was written");
    const changes = [...this.#changes.values()].sort((left, right) => left.seq - right.seq);
    return {
      meta: this.#last.meta,
      changes,
      leases: this.#leases.values(),
      members: this.#members ?? [],
      quotas: this.#quotas ?? [],
      limits: this.#limits,
      historyId: this.#historyId,
    };
  }
}

export function bytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

export function textOf(value: Value): string {
  return typeof value === "string" ? value : String.fromCharCode(...value);
}

/** Builds a put. A long string value is converted to bytes, as it would be when read from the log. */
export function put(key: Key, value: Value = "", options: Partial<Put> = {}): Put {
  return {
    kind: "put",
    key,
    value: typeof value === "string" && value.length > 1_024 ? bytes(value) : value,
    lease: 0,
    sequential: false,
    returnPrevious: false,
    ignoreValue: false,
    ignoreLease: false,
    ...options,
  };
}

export function del(key: Key, options: Partial<DeleteRange> = {}): DeleteRange {
  return { kind: "delete", key, end: undefined, subtree: false, returnPrevious: false, ...options };
}

export function range(key: Key, options: Partial<Range> = {}): Range {
  return {
    kind: "range",
    key,
    end: undefined,
    limit: 0,
    revision: 0,
    keysOnly: false,
    countOnly: false,
    childrenOf: undefined,
    ...options,
  };
}

export function txn(compares: Compare[], whenTrue: TxnOperation[], otherwise: TxnOperation[] = []): Txn {
  return { kind: "txn", compares, then: whenTrue, otherwise };
}

export function compare(
  key: Key,
  kind: "version" | "createRevision" | "modRevision" | "lease",
  relation: Relation,
  number: number,
  end?: Key,
): Compare {
  return { key, end, subtree: false, relation, target: { kind, number } };
}

export function compareValue(key: Key, relation: Relation, value: string, end?: Key): Compare {
  return { key, end, subtree: false, relation, target: { kind: "value", value: bytes(value) } };
}

/** Extends a comparison to the key's whole subtree. */
export function subtreeOf(compare: Compare): Compare {
  return { ...compare, subtree: true };
}

/** Returns a seeded generator of numbers in [0, 1), using mulberry32. */
export function seeded(seed: number): () => number {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}
