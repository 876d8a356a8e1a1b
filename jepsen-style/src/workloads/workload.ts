import type { Quorate } from "#sdk";
import type { EtcdSession } from "../apis/etcd-session.ts";
import type { GrpcConnection } from "../apis/grpc-connection.ts";
import type { Interruptions } from "../apis/interruptions.ts";
import type { ModelChoice } from "../checks/model-choice.ts";
import type { Random } from "../random/seeded-random.ts";

/** An operation to invoke, as recorded in the history. */
export interface Invoke {
  /** The name of the function to call. */
  readonly f: string;
  /** The key of the target object. Absent for multi-key transactions. */
  readonly key?: string;
  /** The argument. */
  readonly value: unknown;
  /** Whether the client renews its lease first. Not recorded. */
  readonly renews?: boolean;
}

/** How an operation ended, as recorded in the history. */
export type Completion = {
  /** For how many milliseconds before its end it waited on purpose, as for a held lock. Not recorded. */
  readonly ownWaitMs?: number;
} & (
  | {
      readonly type: "ok";
      readonly value: unknown;
      readonly output?: unknown;
      readonly result?: boolean;
      readonly note?: string;
    }
  | {
      readonly type: "fail" | "info";
      readonly error: unknown;
      /** Whether the run caused it on purpose, so that it also occurs on a healthy cluster. */
      readonly expected?: boolean;
    }
);

/** A kind of operation that puts a promise to the test. A run reports how often each occurred. */
export interface Situation {
  /** The operations, in the plural: "stale tokens". */
  readonly name: string;
  /** What a legal history shows about them: "all rejected". */
  readonly promise: string;
  /** Called when any operation of the workload starts. The result tells at its end whether it counts. */
  readonly observe: (invoke: Invoke) => (completion: Completion) => boolean;
  /**
   * Recognizes a failed attempt, for a promise whose violation looks like a timeout. The run is inconclusive
   * if most of a client's attempts fail.
   */
  readonly isMiss?: (completion: Completion) => boolean;
}

/** Generates the sequence of operations for one worker. */
export interface Generator {
  /** The next operation. */
  next(): Invoke;
  /** Reports an operation's outcome, which the generator can use to choose the next operations. */
  completed(invoke: Invoke, completion: Completion): void;
}

/**
 * Opens another client at the same nodes, with another token. Rejects with the SDK's error when it gets no
 * session in time.
 */
export type OpenAs = (token: string) => Promise<Quorate>;

/** What an operation needs besides its client. */
export interface CallContext {
  /** How long a call may take, in milliseconds. */
  readonly timeoutMs: number;
  readonly interruptions: Interruptions;
  /** A random source for choices that are not recorded in the history. */
  readonly random: Random;
}

/** What an operation through the SDK needs besides its client. */
export interface NativeContext extends CallContext {
  readonly openAs: OpenAs;
  /** Plain gRPC to the client's nodes, for requests that the SDK does not send on demand. */
  readonly grpc: () => GrpcConnection;
}

/** Performs one operation through the SDK. */
export type NativePerform = (quorate: Quorate, invoke: Invoke, context: NativeContext) => Promise<Completion>;

/** Performs one operation through the etcd API. */
export type EtcdPerform = (session: EtcdSession, invoke: Invoke, context: CallContext) => Promise<Completion>;

/** Defines the operations that clients perform, and how their history is checked. */
export interface Workload {
  /** The name by which users select the workload. */
  readonly name: string;
  /** For a user's workload: the path of its module. */
  readonly module?: string;
  /** The functions that the workload calls. A run is inconclusive if one of them never succeeds. */
  readonly functions: readonly string[];
  /** Creates the situations to count in one run. */
  readonly situations: () => readonly Situation[];
  /**
   * The factor by which each operation counts towards the run's minimum activity, for operations that make
   * several calls; default 1.
   */
  readonly weight?: number;
  /** The length of the fault-free periods that its situations need, in milliseconds. */
  readonly calmMs?: number;
  /** Whether it needs clients with tokens, on a cluster that the run starts. */
  readonly secureOnly?: boolean;
  /** Whether its clients are the cluster's administrator; default no. */
  readonly asAdministrator?: boolean;
  /** Performs one operation. Never rejects. */
  readonly client: NativePerform;
  /** Performs one operation through the etcd API; undefined if the workload needs the SDK. */
  readonly etcdClient?: EtcdPerform | undefined;
  /** Creates the operation generator for a worker. */
  readonly generator: (worker: number, keys: readonly string[], random: Random) => Generator;
  /** The operations to perform at every node once the cluster has recovered. */
  readonly finalGenerator: (keys: readonly string[]) => readonly Invoke[];
  /** The model used to check the history. */
  readonly model: ModelChoice;
}
