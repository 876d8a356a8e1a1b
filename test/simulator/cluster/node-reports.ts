import type { Metadata } from "@grpc/grpc-js";
import type { ExchangeRequest } from "#proto";
import type { Applied, Command, StateMachine } from "../../../server/src/state-machine/index.ts";
import { promisesIn } from "../network/wire-taps.ts";
import type { Observer } from "../observation.ts";
import type { Process } from "../world/process.ts";
import { observeAppends } from "./append-taps.ts";
import { coreOf, RaftView } from "./raft-view.ts";
import { observeReads } from "./read-taps.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import { observeApply, restored } from "./state-machine-taps.ts";
import { observeTerms } from "./term-taps.ts";

/** Reports node events to the observer. Ignores processes that run on a copied data directory. */
export class NodeReports {
  readonly #observer: Observer;
  readonly #nodeOf: (process: Process) => SimulatedNode | undefined;
  readonly #now: () => number;

  /** `nodeOf` returns the node that a process belongs to, `now` the world's time in milliseconds. */
  constructor(
    observer: Observer,
    nodeOf: (process: Process) => SimulatedNode | undefined,
    now: () => number,
  ) {
    this.#observer = observer;
    this.#nodeOf = nodeOf;
    this.#now = now;
    observeApply((process, ...told) => this.#applied(process, ...told));
    observeAppends((process, position) => {
      if (!process.alive || nodeOf(process) === undefined) return;
      observer.appended(position, { wallMs: process.wallMs(now()), trueMs: now() });
    });
    this.#observeReads();
    observeTerms((process, term) => {
      const view = process.alive ? this.#nodeOf(process)?.view : undefined;
      if (view !== undefined) this.#observer.termReceived(view, term, this.#now());
    });
  }

  /** Reports the messages that a node sends to a peer. */
  exchanged(process: Process, { messages }: ExchangeRequest, metadata: Metadata): void {
    const view = this.#nodeOf(process)?.view;
    if (view === undefined) return;
    for (const promise of promisesIn(messages, metadata, view))
      this.#observer.promised(view.id, promise, this.#now());
  }

  /** Reports that the node's process handled an event. Returns its Raft state, once Raft has started. */
  stepped(node: SimulatedNode, process: Process): RaftView | undefined {
    if (node.view === undefined) this.#firstSight(node, process);
    const { view } = node;
    if (view !== undefined) this.#observer.stepped(view, this.#now());
    return view;
  }

  /**
   * Reports the loss of a node's data, and stops reporting its disk, on which the next process will refuse to
   * start.
   */
  lost({ id, disk }: SimulatedNode): void {
    disk.onLogWrite = undefined;
    disk.onLogCut = undefined;
    disk.onStateWrite = undefined;
    disk.onLogReset = undefined;
    if (id !== undefined) this.#observer.lost(id, 0, this.#now());
  }

  #observeReads(): void {
    const observer = this.#observer;
    const viewOf = (process: Process): RaftView | undefined =>
      process.alive ? this.#nodeOf(process)?.view : undefined;
    observeReads({
      began: (process, context) => {
        const view = viewOf(process);
        if (view !== undefined) observer.readBegan(view.id, context, this.#now());
      },
      confirmed: (process, nodeId, context, index) => {
        const view = viewOf(process);
        if (view !== undefined) observer.readConfirmed(view.id, nodeId, context, index, this.#now());
      },
      collected: (process) => {
        const { committedIndex } = observer;
        return () => {
          const view = viewOf(process);
          if (view !== undefined) observer.readServed(view, committedIndex, this.#now());
        };
      },
    });
  }

  #firstSight(node: SimulatedNode, process: Process): void {
    const core = coreOf(process);
    if (core === undefined) return;
    const view = new RaftView(node.name, node.boots, core);
    node.view = view;
    const { id } = view;
    node.id = id;
    const { disk } = node;
    const observer = this.#observer;
    disk.onLogWrite = (hardState, entries) => observer.persisted(id, hardState, entries, this.#now());
    // The callbacks stay installed across restarts: data that one process left in the page cache become
    // durable when the next one opens the files.
    disk.onLogCut = (start) => observer.logCut(id, start, this.#now());
    disk.onStateWrite = (appliedIndex) => observer.statePersisted(id, appliedIndex, this.#now());
    disk.onLogReset = (position) => observer.snapshotInstalled(id, position, restored.hash, this.#now());
    observer.booted(view, restored.hash, this.#now());
  }

  #applied(
    process: Process,
    index: number,
    commands: readonly Command[],
    outcome: Applied,
    machine: StateMachine,
  ): void {
    const view = this.#nodeOf(process)?.view;
    const entry = view?.entryAt(index);
    if (view === undefined || entry === undefined) return;
    this.#observer.applied(view, entry, commands, outcome, machine.hash, machine, this.#now());
  }
}
