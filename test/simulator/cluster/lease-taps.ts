import { Lessor } from "../../../server/src/node/leases/lessor.ts";
import { PeerOutbox } from "../../../server/src/node/peer-outbox.ts";
import { Requests } from "../../../server/src/node/requests/requests.ts";
import type { Checkpoint } from "../../../server/src/state-machine/index.ts";
import { before, intercept } from "../method-observer.ts";
import type { Process } from "../world/process.ts";
import { currentProcess, currentWorld } from "../world/world.ts";

/** The renewals of one lease that are in flight on a process. */
interface InFlight {
  count: number;
  /** Local time, in milliseconds, since which at least one renewal has been in flight. */
  readonly sinceMs: number;
}

/** The in-flight renewals of a server process, by lease. */
class Renewals {
  readonly #underWay = new Map<number, InFlight>();
  /** The lease IDs in each forwarded keepalive request, keyed by peer and request ID. */
  readonly #passedOn = new Map<string, readonly number[]>();

  begin(ids: readonly number[], nowMs: number): void {
    for (const id of ids) {
      const known = this.#underWay.get(id);
      if (known === undefined) this.#underWay.set(id, { count: 1, sinceMs: nowMs });
      else known.count += 1;
    }
  }

  end(ids: readonly number[]): void {
    for (const id of ids) {
      const known = this.#underWay.get(id);
      if (known === undefined) continue;
      known.count -= 1;
      if (known.count === 0) this.#underWay.delete(id);
    }
  }

  passedOn(request: string, ids: readonly number[], nowMs: number): void {
    this.#passedOn.set(request, ids);
    this.begin(ids, nowMs);
  }

  answered(request: string): void {
    this.end(this.#passedOn.get(request) ?? []);
    this.#passedOn.delete(request);
  }

  /** Returns how many milliseconds a renewal of the lease has been pending, or undefined if none is. */
  forMs(id: number, nowMs: number): number | undefined {
    const known = this.#underWay.get(id);
    return known === undefined ? undefined : nowMs - known.sinceMs;
  }
}

/**
 * Called when a leader proposes to expire a lease whose renewal has been pending for `underWayMs` on the
 * leader's clock.
 */
type ExpiryListener = (process: Process, lease: number, underWayMs: number) => void;

let renewals = new WeakMap<Process, Renewals>();
let told: ExpiryListener = () => undefined;
let onCheckpoint: (checkpoint: Checkpoint) => void = () => undefined;

/** Registers a listener for expiries that are proposed while a renewal is pending. */
export function observeExpiries(then: ExpiryListener): void {
  renewals = new WeakMap();
  told = then;
}

/** Registers a listener for the checkpoints that leaders propose. */
export function observeCheckpoints(listener: typeof onCheckpoint): void {
  onCheckpoint = listener;
}

function here(): { readonly renewals: Renewals; readonly nowMs: number } {
  const process = currentProcess();
  let known = renewals.get(process);
  if (known === undefined) {
    known = new Renewals();
    renewals.set(process, known);
  }
  return { renewals: known, nowMs: process.monotonicMs(currentWorld().nowMs) };
}

intercept(Lessor.prototype, "renew", ({ given, proceed }) => {
  const [ids, peek, done] = given;
  if (!peek) {
    const { renewals: mine, nowMs } = here();
    mine.begin(ids.map(Number), nowMs);
    given[2] = (outcome) => {
      mine.end(ids.map(Number));
      done(outcome);
    };
  }
  proceed();
});

before(Lessor.prototype, "receive", (_lessor, from, message) => {
  if (message.case !== "renewLeases" || message.value.peek) return;
  const { renewals: mine, nowMs } = here();
  mine.passedOn(`${from} ${message.value.context}`, message.value.leaseIds.map(Number), nowMs);
});

before(PeerOutbox.prototype, "queue", (_outbox, to, message) => {
  if (message.case === "renewLeasesResult") here().renewals.answered(`${to} ${message.value.context}`);
});

// A new leader resets the lease timers, and fails all previously pending renewals.
before(Lessor.prototype, "leaderChanged", () => renewals.delete(currentProcess()));

before(Requests.prototype, "proposeLeaseCommand", (_requests, command) => {
  if (command.kind === "checkpoint") onCheckpoint(command);
  if (command.kind !== "expire") return;
  const { renewals: mine, nowMs } = here();
  for (const id of command.leases) {
    const underWayMs = mine.forMs(Number(id), nowMs);
    if (underWayMs !== undefined) told(currentProcess(), Number(id), underWayMs);
  }
});
