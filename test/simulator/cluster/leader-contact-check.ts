import { Node } from "../../../server/src/node/node.ts";
import { PeerCalls } from "../../../server/src/node/peer-calls.ts";
import { violated } from "../invariants/violation.ts";
import { before } from "../method-observer.ts";
import { zoneOf } from "../network/names.ts";
import type { SimulationOptions } from "../run/options.ts";
import type { Process } from "../world/process.ts";
import { currentProcess, currentWorld, type World } from "../world/world.ts";
import type { SimulatedNode } from "./simulated-node.ts";

/** Maximum delay of a leader's response, in heartbeats. */
const ECHO_HEARTBEATS = 2;
/** Tolerance for clock drift and event-loop delays. */
const SLACK = 1.5;
const SLACK_MS = 500;
/** Polling interval in milliseconds, well below the time allowed without leader contact. */
const POLL_INTERVAL_MS = 100;

const nodes = new WeakMap<Process, Node>();
/** Called when a leader's process receives a message from a member. */
let heard: (from: number, process: Process) => void = () => undefined;

/** Returns the Node in a server process, or undefined until it has joined its cluster. */
export function nodeOf(process: Process): Node | undefined {
  return nodes.get(process);
}

before(Node.prototype, "start", (node) => nodes.set(currentProcess(), node));

before(PeerCalls.prototype, "receive", (_calls, from) => {
  const status = nodes.get(currentProcess())?.status;
  if (status?.role !== "leader" || zoneOf(currentProcess().host) !== "") return;
  heard(from, currentProcess());
  // Record the leader's own contact here, since a short leadership may begin and end between two periodic
  // checks.
  heard(status.id, currentProcess());
});

/**
 * WATCH: a running node that has been unable to reach a leader for longer than the detection timeout serves
 * no watches. Otherwise they would silently miss changes.
 */
export class LeaderContactCheck {
  readonly #silentMsMax: number;
  /** The last time each member reached a leader, was the leader itself, or was unable to run. */
  readonly #since = new Map<number, number>();
  /** How often a node without leader contact was required to cancel its watches. Used to measure coverage. */
  unheard = 0;
  readonly #counted = new Set<number>();

  constructor({ electionTimeoutMs, heartbeatMs }: SimulationOptions) {
    // A node detects lost contact within one election timeout and two heartbeats, and cancels its watches two
    // election timeouts later.
    this.#silentMsMax = (3 * electionTimeoutMs + ECHO_HEARTBEATS * heartbeatMs) * SLACK + SLACK_MS;
    heard = (from) => this.#since.set(from, currentWorld().nowMs);
  }

  /** Checks the running nodes periodically; `failed` is called with a violation. */
  startPolling(world: World, live: () => readonly SimulatedNode[], failed: (error: unknown) => void): void {
    world.after(POLL_INTERVAL_MS, undefined, "look", () => {
      try {
        for (const node of live()) this.#poll(node, world.nowMs);
      } catch (error) {
        failed(error);
      }
      this.startPolling(world, live, failed);
    });
  }

  #poll({ id, name, process, view }: SimulatedNode, nowMs: number): void {
    if (id === undefined || process === undefined || view === undefined) return;
    const node = nodes.get(process);
    const isIdle = process.blockedUntilMs > nowMs || node === undefined || view.role === "leader";
    if (isIdle || !this.#since.has(id)) this.#since.set(id, nowMs);
    const silentMs = nowMs - (this.#since.get(id) ?? nowMs);
    if (silentMs <= this.#silentMsMax) {
      this.#counted.delete(id);
      return;
    }
    if (!this.#counted.has(id)) this.unheard++;
    this.#counted.add(id);
    const watches = node?.watches.leaderBoundCount ?? 0;
    if (watches === 0) return;
    violated("WATCH", `${name} keeps ${watches} watches, and no leader has heard it for ${silentMs} ms`, {
      node: name,
      watches,
      silentMs,
      term: view.term,
      leader: view.leader,
    });
  }
}
