import { isMessage } from "@bufbuild/protobuf";
import { KeepAliveRequestSchema, type KeepAliveResponse } from "#proto";
import { connect, type Quorate, type StateChange } from "#sdk";
import type { OperationRunner } from "../../../sdk/src/calls/operation.ts";
import { Session } from "../../../sdk/src/session/session.ts";
import { SessionStream } from "../../../sdk/src/session/session-stream.ts";
import { after, before, intercept } from "../method-observer.ts";
import { Client } from "../network/grpc/client.ts";
import type { ClientEvent } from "../observation.ts";
import type { LastingKind, WorkloadKind } from "../run/options.ts";
import type { Random } from "../world/random.ts";
import { currentProcess, currentWorld } from "../world/world.ts";
import { onAbort } from "./abort-signal.ts";
import { runBursts } from "./bursts.ts";
import { runCopies } from "./copies.ts";
import { runDetachedLocks } from "./detached-locks.ts";
import { runElections } from "./elections.ts";
import { runEtcdLeases } from "./etcd/etcd-leases.ts";
import { runEtcdElections, runEtcdLocks } from "./etcd/etcd-locks.ts";
import { runEtcdRegisters } from "./etcd/etcd-registers.ts";
import { runEtcdWatches } from "./etcd/etcd-watches.ts";
import { runExpiringKeys } from "./expiring-keys.ts";
import { runJobs } from "./jobs.ts";
import type { LastingSurroundings } from "./lasting-client.ts";
import { runLeases } from "./leases.ts";
import { runLoad } from "./load.ts";
import { runLocks } from "./locks.ts";
import { runMessages } from "./messages.ts";
import type { Credentials } from "./operator.ts";
import { runPartitions } from "./partitions.ts";
import { runPipelines } from "./pipelines.ts";
import type { ProbePlan } from "./probe-plan.ts";
import { runProbes } from "./probes.ts";
import { Recorder, type RunIds } from "./recorder.ts";
import { runRegisters } from "./registers.ts";
import { runRounds } from "./rounds.ts";
import { runScopedLocks } from "./scoped-locks.ts";
import { runSentinels } from "./sentinels.ts";
import { runServices } from "./services.ts";
import { runSharedLocks } from "./shared-locks.ts";
import { runStrings } from "./strings.ts";
import { runTransactions } from "./transactions.ts";
import { runUnboundedWaits } from "./unbounded-waits.ts";
import { runVandal } from "./vandal.ts";
import { runWatches } from "./watches.ts";

/** The context passed to a workload's loop. */
export interface ClientContext {
  readonly quorate: Quorate;
  /** The endpoints that the client was started with. */
  readonly endpoints: readonly string[];
  readonly recorder: Recorder;
  readonly random: Random;
  /** Mean milliseconds between two operations. */
  readonly thinkMs: number;
  /** Returns true once the workload must stop starting operations on this session. */
  readonly stopping: () => boolean;
  /** Whether the whole run is ending. */
  readonly ending: () => boolean;
  /** Sleeps for `ms`, measured on the client's clock. */
  readonly sleep: (ms: number) => Promise<void>;
}

/** Workloads that last as long as the process, and manage their own sessions. */
const lasting: Readonly<Record<LastingKind, (surroundings: LastingSurroundings) => Promise<void>>> = {
  services: runServices,
  partitions: runPartitions,
  messages: runMessages,
  jobs: runJobs,
  probes: runProbes,
};

const isLasting = (kind: WorkloadKind): kind is LastingKind => Object.hasOwn(lasting, kind);

/** Workloads that run on one session, and start again on the next. */
const loops: Readonly<Record<Exclude<WorkloadKind, LastingKind>, (context: ClientContext) => Promise<void>>> =
  {
    registers: runRegisters,
    strings: runStrings,
    watches: runWatches,
    locks: runLocks,
    leases: runLeases,
    expiringKeys: runExpiringKeys,
    elections: runElections,
    pipelines: runPipelines,
    bursts: runBursts,
    sentinels: runSentinels,
    sharedLocks: runSharedLocks,
    scopedLocks: runScopedLocks,
    detachedLocks: runDetachedLocks,
    transactions: runTransactions,
    copies: runCopies,
    rounds: runRounds,
    load: runLoad,
    etcdRegisters: runEtcdRegisters,
    etcdWatches: runEtcdWatches,
    etcdLeases: runEtcdLeases,
    etcdLocks: runEtcdLocks,
    etcdElections: runEtcdElections,
  };

export interface ClientOptions {
  readonly name: string;
  readonly endpoints: readonly string[];
  readonly workloads: readonly WorkloadKind[];
  readonly sessionTtlMs: number;
  readonly fleetSessions: number;
  readonly probePlan: Partial<ProbePlan>;
  readonly thinkMs: number;
  /** Mean milliseconds between attempts to tamper with lock queues; 0 for none. */
  readonly vandalMs: number;
  /** User tokens, if authentication is on. Each session logs in as one of the users. */
  readonly credentials: Credentials | undefined;
  readonly ids: RunIds;
  readonly tell: (event: ClientEvent) => void;
  readonly stopping: () => boolean;
}

/** Mean milliseconds after which a client closes its session and opens another. */
const SESSION_LIFE_MS = 20_000;

/**
 * A client program: connects, runs its workloads, reconnects when its session has ended, and stops when told
 * to.
 */
export class WorkloadClient {
  /** One recorder for each session, to count the pending operations. */
  readonly #recorders = new Set<Recorder>();
  done = false;
  sessions = 0;
  /** The client's names in the history, one per session. */
  readonly names: string[] = [];

  get pending(): number {
    let pending = 0;
    for (const recorder of this.#recorders) pending += recorder.pending;
    return pending;
  }

  async run(options: ClientOptions): Promise<void> {
    const { random } = currentProcess();
    const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
    const serving = options.workloads.filter(isLasting).map((kind) => this.#serve(kind, options));
    const workloads = options.workloads.filter((kind) => !isLasting(kind));
    while (!options.stopping()) {
      const name = this.sessions === 0 ? options.name : `${options.name}.${this.sessions}`;
      this.sessions++;
      this.names.push(name);
      const recorder = new Recorder(name, options.ids, options.tell);
      this.#recorders.add(recorder);
      const quorate = await this.#connect(recorder, options);
      if (quorate === undefined) {
        await sleep(random.between(50, 500));
        continue;
      }
      keepaliveObservers.set(currentProcess(), recorder);
      const untilMs = performance.now() + random.exponential(SESSION_LIFE_MS);
      const over = (): boolean =>
        options.stopping() || quorate.state === "expired" || performance.now() >= untilMs;
      const { endpoints, thinkMs, stopping: ending, vandalMs } = options;
      const context: ClientContext = {
        quorate,
        endpoints,
        recorder,
        random,
        thinkMs,
        stopping: over,
        ending,
        sleep,
      };
      const vandals = vandalMs > 0 ? [runVandal(context, vandalMs), runUnboundedWaits(context)] : [];
      await Promise.all([...workloads.map((kind) => loops[kind](context)), ...vandals]);
      // At the end of the run, the session stays open for the last checks.
      if (!options.stopping()) await quorate.close();
    }
    await Promise.all(serving);
    this.done = true;
  }

  /** Runs a workload that manages its own sessions until the process ends. */
  #serve(kind: LastingKind, options: ClientOptions): Promise<void> {
    const { name, ids, tell, endpoints, sessionTtlMs, fleetSessions, probePlan, stopping } = options;
    const recorder = new Recorder(`${name}.${kind}`, ids, tell);
    this.names.push(recorder.client);
    return lasting[kind]({ endpoints, recorder, sessionTtlMs, fleetSessions, probePlan, ending: stopping });
  }

  async #connect(recorder: Recorder, options: ClientOptions): Promise<Quorate | undefined> {
    const states: { session: number } = { session: 0 };
    const early: StateChange[] = [];
    const sentMs = currentWorld().nowMs;
    try {
      const token = options.credentials?.pickUser();
      const quorate = await connect(options.endpoints, {
        // Set explicitly for determinism: the default depends on how the simulator was started.
        applicationName: "workload",
        ...(token === undefined ? {} : { token, tls: false }),
        sessionTtlMs: options.sessionTtlMs,
        requestTimeoutMs: 4_000,
        connectTimeoutMs: 4_000,
        // These workloads depend on a single session. Those in `lasting` continue across sessions.
        reopenSession: false,
        onStateChange: (state) => {
          if (states.session === 0) early.push(state);
          else recorder.tell({ kind: "sessionState", session: states.session, state });
        },
      });
      states.session = quorate.sessionId;
      recorder.outcome = (mutation) => quorate.outcome(mutation);
      recorder.tell({ kind: "leaseGranted", lease: quorate.sessionId, ttlMs: options.sessionTtlMs, sentMs });
      for (const state of early) recorder.tell({ kind: "sessionState", session: states.session, state });
      const lost = (): void => recorder.tell({ kind: "leaseLost", lease: quorate.sessionId });
      onAbort(quorate.sessionSignal, lost);
      return quorate;
    } catch (error) {
      recorder.failed("session", error);
      return undefined;
    }
  }
}

const keepaliveObservers = new WeakMap<object, Recorder>();
const runners = new WeakMap<object, OperationRunner>();

/**
 * The runner for operations that the SDK starts internally on the client's session; undefined before the
 * first session.
 */
export function sessionRunner(): OperationRunner | undefined {
  return runners.get(currentProcess());
}

/** Returns a function that reports the response to a keepalive that is sent now. */
function keepaliveSent(ids: readonly bigint[]): (ttlsMs: readonly number[]) => void {
  const recorder = keepaliveObservers.get(currentProcess());
  const sentMs = currentWorld().nowMs;
  return (ttlsMs) => {
    for (const [at, id] of ids.entries()) {
      const ttlMs = ttlsMs[at] ?? 0;
      recorder?.tell({ kind: "keepaliveAnswered", lease: Number(id), sentMs, ttlMs, leases: ids.length });
    }
  };
}

// The SDK sends keepalives by itself, on the session's stream or in a call of their own.
intercept(SessionStream.prototype, "keepAlive", async ({ given: [ids], proceed }) => {
  const answered = keepaliveSent(ids);
  const answer = await proceed();
  if (!("error" in answer)) answered(answer);
  return answer;
});

after(Client.prototype, "makeUnaryRequest", (_client, [, , , request], call) => {
  if (!isMessage(request, KeepAliveRequestSchema)) return;
  const answered = keepaliveSent(request.leaseIds);
  call.on("data", ({ ttlsMs }: KeepAliveResponse) => answered(ttlsMs.map(Number)));
});

before(Session.prototype, "run", (session) => runners.set(currentProcess(), session));
