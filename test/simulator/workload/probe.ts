import { connect, type Quorate, QuorateError, type StateChange } from "#sdk";
import { isTransient } from "../../../sdk/src/errors/classification.ts";
import { SessionStream } from "../../../sdk/src/session/session-stream.ts";
import { before } from "../method-observer.ts";
import { endpointsOn, hasSharedAddress } from "../network/paths.ts";
import { currentProcess } from "../world/world.ts";
import { onAbort } from "./abort-signal.ts";
import type { LastingSurroundings } from "./lasting-client.ts";
import { type Activity, additionOf, type ProbePlan } from "./probe-plan.ts";
import { ProbeWaits } from "./probe-waits.ts";

/** Mean pauses between a probe's calls, in milliseconds. After a long one, a fault finds the client idle. */
const THINK_MS = [400, 1_000, 3_000] as const;
/** Reads are cheap to simulate, and frequent ones can hide a fault. */
const READ_THINK_MS = [100, 500, 3_000] as const;
/** Mean milliseconds for which a lock is held before another client breaks it or requests its release. */
const HOLD_MS = 4_000;
const LEASE_TTL_MS = 10_000;
const UNSERVED_MS = [4_000, Number.POSITIVE_INFINITY] as const;

/** Runs a call of the client that writes what the probes watch, and contends for their locks. */
export type Partner = <Result>(call: (client: Quorate) => Promise<Result>) => Promise<Result>;

/** For each process, the listener for a session that has left a failing node. */
const moveListeners = new WeakMap<object, () => void>();
before(SessionStream.prototype, "replaced", (stream) => {
  if (stream.health.isFailing) moveListeners.get(currentProcess())?.();
});

/** One client that does what its plan says, and reports what it waits for and what it is told. */
export class Probe {
  readonly #surroundings: LastingSurroundings;
  readonly #plan: ProbePlan;
  readonly #id: number;
  readonly #key: string;
  readonly #partner: Partner;
  readonly #waits: ProbeWaits;
  readonly #random = currentProcess().random;
  /** Whether the probe has a process of its own, and the run has no faults but outages. */
  readonly #isAlone = currentProcess().footprint !== undefined;
  #endSuspension: (() => void) | undefined;

  constructor(surroundings: LastingSurroundings, plan: ProbePlan, id: number, key: string, partner: Partner) {
    const { recorder, ending } = surroundings;
    const untilMs = recorder.trueMs + plan.lifetimeMs;
    this.#surroundings = surroundings;
    this.#plan = plan;
    this.#id = id;
    this.#key = key;
    this.#partner = partner;
    this.#waits = new ProbeWaits(recorder, () => ending() || recorder.trueMs > untilMs, {
      isBalanced: hasSharedAddress(plan.path),
      probe: id,
      plan,
    });
  }

  /** Resolves with the client, which is still open, once the probe's lifetime is over. */
  async run(): Promise<Quorate | undefined> {
    const { path, session, followLeader, sessionTtlMs, activities } = this.#plan;
    const endpoints = endpointsOn(path, this.#surroundings.endpoints);
    const onStateChange = (state: StateChange): void => this.#stateChanged(state);
    const client = await this.#waits.served("a connect", () =>
      connect(endpoints, { session, followLeader, sessionTtlMs, onStateChange }).catch(
        this.#waits.connectFailed,
      ),
    );
    if (client !== undefined) await Promise.all(activities.map((each) => this.#perform(each, client)));
    await this.#waits.until();
    this.#endSuspension?.();
    this.#waits.reportDials();
    return client;
  }

  #stateChanged(state: StateChange): void {
    if (!this.#isAlone) return;
    this.#surroundings.recorder.tell({ kind: "probeState", probe: this.#id, state });
    if (state === "suspended" && !this.#waits.stopped.aborted)
      this.#endSuspension ??= this.#waits.due("its session to resume");
    if (state !== "resumed" && state !== "connected") return;
    this.#endSuspension?.();
    this.#endSuspension = undefined;
  }

  #perform(activity: Activity, client: Quorate): Promise<void> {
    const waits = this.#waits;
    const key = this.#key;
    const thinkMs = this.#random.pick(/reads/i.test(activity) ? READ_THINK_MS : THINK_MS);
    const terms = { addition: additionOf(this.#plan, activity) };
    const calling = (what: string, call: () => Promise<unknown>): Promise<void> =>
      waits.repeat(thinkMs, () => waits.served(what, call, terms));
    switch (activity) {
      case "none":
        return Promise.resolve();
      case "writes":
        return calling("a write", () => client.put(`${key}-own`, ""));
      case "reads":
        return calling("a read", () => client.get(key));
      case "serializableReads":
        return calling("a serializable read", () => client.get(key, { consistency: "serializable" }));
      case "watch":
        return waits.repeat(thinkMs, () => this.#watch(client, thinkMs));
      case "heldLock":
        return waits.repeat(THINK_MS[0], () => this.#hold(client));
      case "waitingLock":
        return waits.repeat(thinkMs, () => this.#contend(client));
      case "lease":
        return waits.repeat(thinkMs, () => this.#lease(client));
    }
  }

  async #watch(client: Quorate, thinkMs: number): Promise<void> {
    const { recorder } = this.#surroundings;
    const waits = this.#waits;
    const put = async (): Promise<number | undefined> =>
      (await waits.retried(() => this.#partner((partner) => partner.put(this.#key, ""))))?.revision;
    const first = await put();
    if (first === undefined) return;
    await waits.think(thinkMs);
    const sinceMs = recorder.trueMs;
    const unservedMs = this.#isAlone ? this.#random.pick(UNSERVED_MS) : Number.POSITIVE_INFINITY;
    const owed = new Map<number, () => void>();
    let seen = first;
    const saw = (revision: number): void => {
      seen = revision;
      for (const [due, end] of owed) if (due <= seen && owed.delete(due)) end();
    };
    const reading = waits
      .retried(async () => {
        const sentinel = recorder.nextWatch();
        const options = { fromRevision: seen + 1, unservedTimeoutMs: unservedMs, signal: waits.stopped };
        if (Number.isFinite(unservedMs)) recorder.tell({ kind: "sentinelOpened", sentinel, unservedMs });
        try {
          for await (const { revision } of client.watch(this.#key, { ...options, progress: true })) {
            recorder.tell({ kind: "sentinelHeard", sentinel });
            saw(revision);
          }
        } catch (error) {
          if (error instanceof QuorateError && isTransient(error))
            recorder.tell({ kind: "probeTimedOut", probe: this.#id, what: "watch", timeoutMs: unservedMs });
          throw error;
        } finally {
          recorder.tell({ kind: "sentinelEnded", sentinel, code: undefined });
        }
      })
      .then(() => saw(Number.POSITIVE_INFINITY));
    while (seen < Number.POSITIVE_INFINITY && !waits.stopped.aborted) {
      const revision = (await put()) ?? 0;
      if (revision > seen) owed.set(revision, waits.due("a watch event", { sinceMs }));
      await waits.think(thinkMs);
    }
    await reading;
  }

  async #hold(client: Quorate): Promise<void> {
    const { recorder } = this.#surroundings;
    const waits = this.#waits;
    const key = `${this.#key}-held`;
    const lock = await client.lock(key, { timeoutMs: 5_000, signal: waits.stopped }).catch(waits.failed);
    if (lock === undefined) return;
    const sinceMs = recorder.trueMs;
    let movedMs: number | undefined;
    moveListeners.set(currentProcess(), () => {
      movedMs = recorder.trueMs;
    });
    await waits.think(HOLD_MS);
    const breaks = this.#random.chance(0.5);
    const isDue = await this.#partner(async (partner) =>
      breaks
        ? (await partner.delete(lock.path, { recursive: true })).deleted > 0
        : partner.requestRelease(key),
    ).catch(waits.failed);
    if (isDue === true) {
      const what = breaks ? "the loss of its lock" : "a release request";
      const ends = [waits.due(what, { sinceMs, addition: "holder" })];
      const moved = (atMs = recorder.trueMs): void => {
        if (this.#isAlone) ends.push(waits.due(`${what} after a move`, { sinceMs: atMs, addition: "move" }));
      };
      if (movedMs !== undefined) moved(movedMs);
      moveListeners.set(currentProcess(), moved);
      await waits.until(lock.signal, ...(breaks ? [] : [lock.releaseRequested]));
      for (const end of ends) end();
    }
    moveListeners.delete(currentProcess());
    await lock.release().catch(waits.failed);
  }

  async #contend(client: Quorate): Promise<void> {
    const waits = this.#waits;
    const key = `${this.#key}-lock`;
    const held = await this.#partner((partner) => partner.lock(key, { timeoutMs: 3_000 })).catch(
      waits.failed,
    );
    if (held === undefined) return;
    const sinceMs = this.#surroundings.recorder.trueMs;
    const granted = waits.retried(() => client.lock(key, { timeoutMs: 20_000, signal: waits.stopped }));
    await waits.think(this.#random.pick(THINK_MS));
    // If the holder's session is lost, the lock is free only once the session has expired.
    const isFree = await this.#partner(async (partner) => {
      await held.release();
      return partner.state === "connected" && !partner.sessionSignal.aborted;
    }).catch(waits.failed);
    const end = isFree ? waits.due("a free lock", { sinceMs }) : undefined;
    const lock = await granted;
    end?.();
    await lock?.release().catch(waits.failed);
  }

  async #lease(client: Quorate): Promise<void> {
    const waits = this.#waits;
    const lease = await waits.served("a lease", () => client.lease(LEASE_TTL_MS), {
      addition: additionOf(this.#plan, "lease"),
    });
    if (lease === undefined) return;
    onAbort(lease.signal, () => {
      if (waits.stopped.aborted || !this.#isAlone) return;
      this.#surroundings.recorder.tell({
        kind: "probeTimedOut",
        probe: this.#id,
        what: "lease",
        timeoutMs: LEASE_TTL_MS,
      });
    });
    await waits.until(lease.signal);
    await lease[Symbol.asyncDispose]().catch(waits.failed);
  }
}
