import { expect } from "vitest";
import { valueToBytes } from "../../../server/src/codec/bytes.ts";
import type { HardState, LogEntry, Role } from "../../../server/src/raft/index.ts";
import {
  type Applied,
  type Command,
  type CommandBody,
  type Fence,
  type Put,
  StateMachine,
} from "../../../server/src/state-machine/index.ts";
import type { Call, ClientEvent, EntrySeen, Membership, NodeView } from "../observation.ts";
import { createObserver, type InvariantName, InvariantViolated } from "./index.ts";

const encoder = new TextEncoder();

/** A node made of plain fields, which tests may set freely. */
export class HandMadeNode implements NodeView {
  readonly id: number;
  readonly name: string;
  boot = 1;
  role: Role = "follower";
  term = 0;
  vote = 0;
  leader = 0;
  commitIndex = 0;
  appliedIndex = 0;
  configurationIndex = 0;
  configurationHeld = true;
  firstIndex = 1;
  log: LogEntry[] = [];
  membership: Membership;
  machine = newMachine();

  constructor(id: number, voters: readonly number[]) {
    this.id = id;
    this.name = `n${id}`;
    this.membership = { voters, learners: [] };
  }

  get lastIndex(): number {
    return this.firstIndex - 1 + this.log.length;
  }

  termAt(index: number): number | undefined {
    if (index === 0) return 0;
    return this.log[index - this.firstIndex]?.term;
  }

  configuration(): Membership {
    return this.membership;
  }
}

function newMachine(): StateMachine {
  return new StateMachine({ change: () => undefined });
}

/** Three nodes and any number of clients, scripted by a test. The default behaviour violates no invariant. */
export class HandMadeRun {
  readonly observer = createObserver({
    clockDriftMax: 0.1,
    electionTimeoutMs: 1_000,
    latencyMs: 1,
    jitterMs: 1,
    turnDelayMs: 0,
    syncMs: 2,
    appendsAtOnce: 8,
    leaseLateMsMax: 5_000,
    leasesKept: false,
    leadershipMs: 0,
    partitionStepsMax: 100_000,
    watchServedMsMax: 1_000,
  });
  readonly nodes: readonly [HandMadeNode, HandMadeNode, HandMadeNode];
  trueMs = 1_000;
  /** Delay between a proposal and its entry reaching any log, in milliseconds. */
  persistMs = 0;
  /** Delay between an entry reaching all logs and being committed, in milliseconds. */
  commitMs = 0;
  #operations = 0;

  constructor() {
    const voters = [1, 2, 3];
    this.nodes = [new HandMadeNode(1, voters), new HandMadeNode(2, voters), new HandMadeNode(3, voters)];
    for (const node of this.nodes) this.observer.booted(node, node.machine.hash, this.trueMs);
  }

  get history(): readonly LogEntry[] {
    return this.nodes[0].log;
  }

  /** Updates a node, and reports the step to the observer. */
  step(
    node: HandMadeNode,
    change: Partial<Pick<HandMadeNode, "role" | "term" | "vote" | "commitIndex">> = {},
  ): void {
    Object.assign(node, change);
    this.observer.stepped(node, this.trueMs);
  }

  persist(node: HandMadeNode, hardState: HardState | undefined, ...entries: LogEntry[]): void {
    this.observer.persisted(node.id, hardState, entries, this.trueMs);
  }

  /** Moves all nodes to `term`, with `leader` as their leader. */
  elect(leader: HandMadeNode, term: number): void {
    for (const node of this.nodes) {
      this.persist(node, { term, vote: leader.id });
      this.step(node, { term, vote: leader.id, role: "follower" });
    }
    this.step(leader, { role: "leader" });
  }

  entry(index: number, term: number, text = ""): LogEntry {
    return { index, term, kind: "commands", data: encoder.encode(text) };
  }

  /** Appends an entry to a node's log and disk, replacing any entries at or after its index. */
  append(node: HandMadeNode, entry: LogEntry): void {
    node.log = [...node.log.slice(0, entry.index - node.firstIndex), entry];
    this.persist(node, undefined, entry);
    this.step(node);
  }

  /** Applies an entry on a node. The test may tamper with the outcome. */
  apply(
    node: HandMadeNode,
    entry: LogEntry,
    commands: readonly Command[],
    falsify?: (outcome: Applied) => Applied,
  ): Applied {
    const { machine } = node;
    const applied = machine.apply(entry.index, entry.term, commands);
    const outcome = falsify?.(applied) ?? applied;
    node.appliedIndex = entry.index;
    this.observer.applied(node, entry, commands, outcome, machine.hash, machine, this.trueMs);
    return outcome;
  }

  /** Commits and applies the commands on all nodes. */
  run(...commands: Command[]): Applied {
    return this.runFalsified(commands);
  }

  /** Like `run`, but falsifies the outcome on the first node to apply the commands. */
  runFalsified(commands: readonly Command[], falsify?: (outcome: Applied) => Applied): Applied {
    const [first, second, third] = this.nodes;
    if (first.term === 0) this.elect(first, 1);
    for (const { body } of commands)
      if (body.kind === "checkpoint") this.observer.checkpointProposed(body, this.trueMs);
    this.trueMs += 1 + this.persistMs;
    const index = first.lastIndex + 1;
    const entry = this.entry(index, first.term, JSON.stringify(commands));
    for (const node of this.nodes) this.append(node, entry);
    this.trueMs += this.commitMs;
    for (const node of this.nodes) this.step(node, { commitIndex: index });
    const outcome = this.apply(first, entry, commands, falsify);
    for (const node of [second, third]) this.apply(node, entry, commands);
    return outcome;
  }

  /** Puts a string value and returns the revision. */
  put(key: string, text: string, options: Partial<Put> = {}): number {
    const [result] = this.run(command(put(key, text, options))).results;
    if (result?.kind !== "put") throw new Error(`not put: ${JSON.stringify(result)}`);
    return result.revision;
  }

  delete(key: string): number {
    this.run(command(del(key)));
    return this.nodes[0].machine.revision;
  }

  grant(session = false, ttlMs = 2_000): number {
    const [result] = this.run(command({ kind: "grant", ttlMs, lease: 0, session })).results;
    if (result?.kind !== "grant") throw new Error(`no lease: ${JSON.stringify(result)}`);
    return Number(result.lease);
  }

  /** Returns a key's entry as a client would see it. */
  see(key: string, revision = 0): EntrySeen | undefined {
    const range = { kind: "range", key, end: undefined, limit: 0, revision } as const;
    const read = this.nodes[0].machine.read({
      ...range,
      keysOnly: false,
      countOnly: false,
      childrenOf: undefined,
    });
    const entry = read.kind === "range" ? read.entries[0]?.entry : undefined;
    return entry === undefined
      ? undefined
      : { ...entry, lease: Number(entry.lease), path: entry.key, value: valueToBytes(entry.value) };
  }

  client(event: ClientEventWithoutTime): void {
    this.observer.clientEvent({ ...event, client: "c1", trueMs: this.trueMs });
  }

  /** Records a client call and returns the ID with which to report its completion. */
  invoke(call: Call): number {
    this.#operations += 1;
    this.client({ kind: "invoked", operation: this.#operations, call });
    return this.#operations;
  }

  finish(): InvariantViolated | undefined {
    return this.observer.finish({
      healed: this.nodes,
      healedMs: this.trueMs,
      settledMs: this.trueMs,
      trueMs: this.trueMs,
    });
  }
}

type WithoutTime<T> = T extends unknown ? Omit<T, "client" | "trueMs"> : never;
type ClientEventWithoutTime = WithoutTime<ClientEvent>;

export function command(body: CommandBody, fence?: Fence): Command {
  return { sessionId: 0, sequence: 0, lowestPending: 0, fence, body };
}

export function onSession(sessionId: number, sequence: number, body: CommandBody): Command {
  return { sessionId, sequence, lowestPending: 1, fence: undefined, body };
}

export function put(key: string, text: string, options: Partial<Put> = {}): CommandBody {
  const plain = {
    lease: 0,
    sequential: false,
    returnPrevious: false,
    ignoreValue: false,
    ignoreLease: false,
  };
  return { kind: "put", key, value: encoder.encode(text), ...plain, ...options };
}

export function del(key: string): CommandBody {
  return { kind: "delete", key, end: undefined, subtree: false, returnPrevious: false };
}

/** Runs `what` and returns the invariant that it violates, if any. */
export function violationOf(what: () => unknown): InvariantName | undefined {
  try {
    const returned = what();
    return returned instanceof InvariantViolated ? returned.invariant : undefined;
  } catch (error) {
    expect(error).toBeInstanceOf(InvariantViolated);
    return error instanceof InvariantViolated ? error.invariant : undefined;
  }
}
