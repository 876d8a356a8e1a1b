import { type ConnectOptions, connect } from "#sdk";
import type { Api } from "../apis/api.ts";
import { EtcdSession } from "../apis/etcd-session.ts";
import { GrpcConnection } from "../apis/grpc-connection.ts";
import { Interruptions } from "../apis/interruptions.ts";
import { seededRandom } from "../random/seeded-random.ts";
import type { CallContext, Completion, Invoke, Workload } from "../workloads/workload.ts";

/** Performs the operations of a workload, one at a time. */
export interface Client {
  /** Whether the client is unusable, because its session or its process has ended. */
  readonly isOver: boolean;
  /** Performs one operation. Never rejects. */
  perform(invoke: Invoke): Promise<Completion>;
  /** Closes the client's session. */
  close(): Promise<void>;
}

/** Connection settings and behaviour of a client. */
export interface ClientOptions {
  readonly api: Api;
  /** The endpoints for the selected API. */
  readonly endpoints: readonly string[];
  readonly connect: Pick<ConnectOptions, "tls" | "token" | "connectTimeoutMs" | "followLeader"> & {
    readonly sessionTtlMs: number;
  };
  /** How long an operation may take, in milliseconds. */
  readonly operationTimeoutMs: number;
  /** Whether some calls time out early or are cancelled. */
  readonly interrupts: boolean;
  /** The seed of its random choices. */
  readonly seed: number;
}

/**
 * Opens a client in this process. For the native API, rejects with the SDK's error if no session is
 * established in time, or with the signal's reason if aborted.
 */
export async function openLocalClient(
  workload: Workload,
  options: ClientOptions,
  signal?: AbortSignal,
): Promise<Client> {
  const random = seededRandom(options.seed);
  const interruptions = new Interruptions(options.interrupts ? random : undefined);
  const context = { timeoutMs: options.operationTimeoutMs, interruptions, random };
  if (options.api === "etcd") return etcdClient(workload, options, context);
  const endpoints = [...options.endpoints];
  // Built-in workloads do not reopen an expired session, so that operations of different sessions belong to
  // different clients. Custom workloads get the SDK's default, as in production.
  const sessions = { reopenSession: workload.module !== undefined, onStateChange: () => undefined };
  const quorate = await connect(endpoints, { ...options.connect, ...sessions, signal });
  const openAs = (token: string) => connect(endpoints, { ...options.connect, token });
  let connection: GrpcConnection | undefined;
  const grpc = (): GrpcConnection =>
    (connection ??= new GrpcConnection(endpoints, options.connect, "native"));
  return {
    get isOver() {
      return quorate.state === "expired" || quorate.state === "closed";
    },
    perform: (invoke) => workload.client(quorate, invoke, { ...context, openAs, grpc }),
    close: () => {
      connection?.close();
      return quorate.close();
    },
  };
}

function etcdClient(
  { name, etcdClient: perform }: Workload,
  options: ClientOptions,
  context: CallContext,
): Client {
  if (perform === undefined) throw new TypeError(`the ${name} workload has no etcd client`);
  const connection = new GrpcConnection(options.endpoints, options.connect);
  const session = new EtcdSession(connection, options.connect.sessionTtlMs);
  return {
    // An etcd client never becomes unusable, because its session replaces an expired lease.
    isOver: false,
    perform: (invoke) => perform(session, invoke, context),
    close: () => session.close(),
  };
}
