import { encodeBatch } from "../../codec/command-codec.ts";
import {
  type Command,
  type CommandBody,
  type Fence,
  type Result,
  UNCOUNTED_VALUE_READS_MAX,
  valueReadsOf,
} from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";
import { type Failure, leaderLost, overloaded, stopping } from "../failure.ts";
import type { AppliedEntry, Part } from "../part.ts";
import type { OperationTrace } from "../traces/operation-trace.ts";
import { type WeighedCommand, weight } from "./command-weight.ts";

/** A finished batch whose results are being delivered. Times are monotonic milliseconds. */
export interface SettledBatch {
  /** When it was proposed. */
  readonly proposedMs: number;
  /** When this node began to apply it; undefined when it did not. */
  readonly applyingMs: number | undefined;
}

/** Called once with the outcome of a command. */
export type Done = (outcome: Result | Failure) => void;

/** Commands that are to become one log entry. */
export interface Batch {
  readonly id: number;
  readonly bytes: Uint8Array;
  /** Whether the batch holds lease commands, which must be accepted regardless of load. */
  readonly hasLeaseCommands: boolean;
  /** The traces of its traced commands; undefined for none. */
  readonly traces: readonly OperationTrace[] | undefined;
}

/** Commands that were collected, with their callers in order. */
interface Collected {
  readonly commands: Command[];
  readonly callers: Done[];
  readonly traces?: readonly OperationTrace[] | undefined;
}

/** The dependencies of `Proposals`. */
export interface ProposalsParts {
  /**
   * Random ID of this process. Entries proposed before a restart have a different ID, and no waiting callers.
   */
  readonly origin: bigint;
  /** The first batch ID. It is random, so that a rejection meant for an earlier process matches no batch. */
  readonly firstBatchId: number;
  /** Timeout for a pending batch, in milliseconds. */
  readonly timeoutMs: number;
  /** Whether the previous leader transferred leadership, in which case its successor has its whole log. */
  readonly wasHandedOver?: () => boolean;
}

/**
 * Batches the mutations submitted to this node. All mutations from one event-loop iteration become one log
 * entry, and callers get their results when this node applies it. No promise, timer or closure is allocated
 * per command.
 */
export class Proposals implements Part {
  readonly #origin: bigint;
  readonly #timeoutMs: number;
  readonly #wasHandedOver: ProposalsParts["wasHandedOver"];
  /** IDs of the batches that are still pending after a leadership transfer. */
  #inherited: number[] = [];
  #collected: Command[] = [];
  #callers: Done[] = [];
  /** The traces of the collected commands that are traced; undefined for none. */
  #traces: OperationTrace[] | undefined;
  #collectedBytes = 0;
  #valueReads = 0;
  #ready: Collected[] = [];
  /**
   * The leader's lease commands from this event-loop iteration. They form a separate batch that is exempt
   * from load shedding.
   */
  #leaseBatch: Collected = { commands: [], callers: [] };
  /** Batches under way, by id, with the callers of their commands in order. */
  readonly #waiting = new Map<number, WaitingBatch>();
  #nextBatchId: number;
  #pendingCount = 0;
  #applyingMs: number | undefined;
  #settledBatch: SettledBatch | undefined;

  constructor({ origin, firstBatchId, timeoutMs, wasHandedOver }: ProposalsParts) {
    this.#wasHandedOver = wasHandedOver;
    this.#origin = origin;
    this.#nextBatchId = firstBatchId;
    this.#timeoutMs = timeoutMs;
  }

  get hasCollected(): boolean {
    return this.#collected.length > 0 || this.#ready.length > 0 || this.#leaseBatch.commands.length > 0;
  }

  get pending(): number {
    return this.#pendingCount;
  }

  /**
   * Adds a command to the current batch. Lease commands (`isLeaseCommand`) are never rejected for overload:
   * they are few, and without them leases would expire despite keepalives.
   */
  collect(command: WeighedCommand, done: Done, isLeaseCommand = false, trace?: OperationTrace): void {
    if (isLeaseCommand) {
      this.#pendingCount++;
      this.#leaseBatch.commands.push(command);
      this.#leaseBatch.callers.push(done);
      return;
    }
    if (this.#pendingCount >= nodeBounds.pendingCommandsMax) {
      done(overloaded("pending mutations of this node", nodeBounds.pendingCommandsMax));
      return;
    }
    const { body } = command;
    const bytes = command.bytes ?? weight(body);
    // A large command gets an entry of its own, so that it fails alone if the entry is too large. So does a
    // transaction that reads old versions: a node holds the results of a whole entry in memory.
    const isAlone =
      bytes >= nodeBounds.batchBytesMax || (body.kind === "txn" && body.limitsPastReads === true);
    // Stored values that puts reuse also stay in memory until the whole entry is applied.
    const valueReads = valueReadsOf(body);
    if (isAlone || this.#valueReads + valueReads > UNCOUNTED_VALUE_READS_MAX) this.#close();
    this.#valueReads += valueReads;
    this.#pendingCount++;
    this.#collected.push(command);
    this.#callers.push(done);
    if (trace !== undefined) this.#trace(trace);
    this.#collectedBytes += bytes;
    if (
      isAlone ||
      this.#collectedBytes >= nodeBounds.batchBytesMax ||
      this.#collected.length >= nodeBounds.batchCommandsMax
    )
      this.#close();
  }

  /** Each traced command of a log entry costs every node a few spans, so their number is limited. */
  #trace(trace: OperationTrace): void {
    this.#traces ??= [];
    if (this.#traces.length >= nodeBounds.tracesPerEntryMax) return;
    trace.step("queue");
    this.#traces.push(trace);
  }

  #close(): void {
    if (this.#collected.length === 0) return;
    this.#ready.push({ commands: this.#collected, callers: this.#callers, traces: this.#traces });
    this.#collected = [];
    this.#callers = [];
    this.#traces = undefined;
    this.#collectedBytes = 0;
    this.#valueReads = 0;
  }

  /** Encodes and returns the collected batches, and marks them as pending. */
  takeBatches(nowMs: number): Batch[] {
    const batches: Batch[] = [];
    const taken = this.#takeOfLeases();
    this.#close();
    for (const batch of [...taken, ...this.#ready.splice(0)]) {
      const { commands, callers, traces } = batch;
      const id = this.#nextBatchId++;
      this.#waiting.set(id, { callers, needsOutcome: commands.map(needsOutcome), sentAtMs: nowMs, traces });
      const bytes = this.#encode(id, commands);
      if (bytes !== undefined) batches.push({ id, bytes, hasLeaseCommands: taken.includes(batch), traces });
    }
    return batches;
  }

  #takeOfLeases(): Collected[] {
    const taken = this.#leaseBatch;
    if (taken.commands.length === 0) return [];
    this.#leaseBatch = { commands: [], callers: [] };
    return [taken];
  }

  /**
   * Encodes a batch. If that fails or the batch is too large to replicate, only this batch fails: a bad
   * command must not stop the node or block the log.
   */
  #encode(id: number, commands: readonly Command[]): Uint8Array | undefined {
    try {
      const bytes = encodeBatch({ origin: this.#origin, batchId: id, commands });
      if (bytes.length <= nodeBounds.entryBytesMax) return bytes;
      const message = `the request is too large: it needs a log entry of ${bytes.length} bytes (at most ${nodeBounds.entryBytesMax}); split it`;
      this.fail(id, { kind: "failure", code: "TOO_LARGE", message });
      return undefined;
    } catch (error) {
      this.fail(id, { kind: "failure", code: "INTERNAL", message: `cannot be encoded: ${String(error)}` });
      return undefined;
    }
  }

  /** The batch whose results are being delivered; undefined at any other time. */
  get settling(): SettledBatch | undefined {
    return this.#settledBatch;
  }

  /** Called before a batch is applied. Returns whether callers on this node are waiting for its results. */
  beginApply({ origin, batchId }: NonNullable<AppliedEntry["batch"]>): boolean {
    if (origin !== this.#origin) return false;
    this.#applyingMs = performance.now();
    for (const trace of this.#waiting.get(batchId)?.traces ?? []) trace.step("apply");
    return this.#waiting.has(batchId);
  }

  /** Delivers an entry's results to any local callers that are still waiting. */
  applied({ batch, results }: Pick<AppliedEntry, "batch" | "results">): void {
    // A new leader's first entry has no commands. Batches sent to its predecessor cannot be applied after it.
    if (batch === undefined) this.#failSome(this.#inherited.splice(0).values(), leaderLost);
    if (batch?.origin !== this.#origin) return;
    const callers = this.#take(batch.batchId, this.#applyingMs);
    for (let i = 0; i < callers.length; i++) {
      const result = results[i];
      if (result !== undefined) callers[i]?.(result);
    }
    this.#settledBatch = undefined;
  }

  /** Reports a failure or an unknown outcome to a batch's callers. */
  fail(batchId: number, failure: Failure): void {
    for (const done of this.#take(batchId, undefined)) done(failure);
    this.#settledBatch = undefined;
  }

  /** Entries that the snapshot covers are never applied here, so their callers cannot get their results. */
  installed(): void {
    this.#failAll(leaderLost);
  }

  /**
   * Fails the pending commands. After a leadership transfer, sessionless client writes keep waiting instead:
   * they cannot be retried safely, and the new leader commits the old leader's entries.
   */
  leaderChanged(): void {
    const ids = [...this.#waiting.keys()];
    const inherits = this.#wasHandedOver?.() === true;
    this.#inherited = inherits ? ids : [];
    this.#failSome(ids.values(), leaderLost, inherits);
  }

  leaderUnreachable(): void {
    this.#failAll(leaderLost);
  }

  /** Fails timed-out batches with an unknown outcome. */
  tick(nowMs: number): void {
    for (const [id, { sentAtMs }] of this.#waiting) {
      // Batches are ordered by send time, so the rest have not timed out either.
      if (nowMs - sentAtMs < this.#timeoutMs) return;
      this.fail(id, leaderLost);
    }
  }

  stop(): void {
    this.#rejectCollected(stopping);
    for (const id of [...this.#waiting.keys()]) this.fail(id, { ...stopping, code: "OUTCOME_UNKNOWN" });
  }

  /**
   * Fails all pending batches, a limited number per event-loop iteration. A batch that is applied meanwhile
   * gets its results.
   */
  #failAll(failure: Failure): void {
    this.#failSome([...this.#waiting.keys()].values(), failure);
  }

  #failSome(ids: IterableIterator<number>, failure: Failure, onlyRetriable = false): void {
    for (let left: number = nodeBounds.failedAtOnceMax; left > 0;) {
      const { done, value: id } = ids.next();
      if (done) return;
      const batch = this.#waiting.get(id);
      left -= batch?.callers.length ?? 0;
      if (onlyRetriable && batch?.needsOutcome.includes(true)) this.#failRetriable(batch, failure);
      else this.fail(id, failure);
    }
    setImmediate(() => this.#failSome(ids, failure, onlyRetriable));
  }

  #failRetriable({ callers, needsOutcome }: WaitingBatch, failure: Failure): void {
    for (const [at, done] of callers.entries()) {
      if (needsOutcome[at]) continue;
      callers[at] = () => undefined;
      done(failure);
    }
  }

  /** Fails the commands that were collected but never sent, and so are known not to have been applied. */
  #rejectCollected(failure: Failure): void {
    this.#close();
    for (const { callers } of [...this.#takeOfLeases(), ...this.#ready.splice(0)]) {
      this.#pendingCount -= callers.length;
      for (const done of callers) done(failure);
    }
  }

  #take(batchId: number, applyingMs: number | undefined): readonly Done[] {
    const batch = this.#waiting.get(batchId);
    // A Map's outdated tables keep deleted values until a full collection, so empty the batch.
    const callers = batch?.callers.splice(0) ?? [];
    this.#settledBatch = batch && { proposedMs: batch.sentAtMs, applyingMs };
    this.#waiting.delete(batchId);
    this.#pendingCount -= callers.length;
    return callers;
  }
}

/** Whether the command is a client write without a session, which a retry might apply twice. */
function needsOutcome({ sessionId, body }: Command): boolean {
  return sessionId === 0 && CLIENT_WRITES.has(body.kind);
}

const CLIENT_WRITES = new Set<CommandBody["kind"]>(["put", "delete", "txn", "grant", "revoke"]);

interface WaitingBatch {
  /** For each caller: whether it keeps waiting after a hand-over. */
  readonly needsOutcome: readonly boolean[];
  readonly callers: Done[];
  readonly sentAtMs: number;
  readonly traces: readonly OperationTrace[] | undefined;
}

/** A command outside any session, with or without a user. */
export function sessionless(body: CommandBody, fence?: Fence, user?: string): Command {
  return { sessionId: 0, sequence: 0, lowestPending: 0, user, fence, body };
}
