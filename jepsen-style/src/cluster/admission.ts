import { setTimeout as sleep } from "node:timers/promises";
import { KV } from "@quorate/proto/etcd";
import { connect, InvalidArgument, PermissionDenied, QuorateError, Unauthenticated } from "@quorate/sdk";
import type { Api } from "../apis/api.js";
import { EtcdError } from "../apis/call-error.js";
import { GrpcConnection } from "../apis/grpc-connection.js";
import { InputError } from "../checks/input-error.js";
import type { Credentials } from "./security.js";
import { probeTls } from "./tls-probe.js";

/** Timeout of a probe in milliseconds, allowing for a remote node. */
export const PROBE_TIMEOUT_MS = 2_000;

/** Interval between polls of a cluster that is not ready, in milliseconds. */
export const READY_POLL_MS = 500;

/** A key that clients of the built-in workloads must be able to read. */
const READY_KEY = "/jepsen/ready";

/** The endpoints of each API, in the same order of nodes; empty for an API that the run does not use. */
export type Endpoints = Readonly<Record<Api, readonly string[]>>;

/** How to reach an existing cluster. */
export interface Access {
  readonly endpoints: Endpoints;
  readonly credentials: Credentials;
  /** What to try if those do not work: the shell's variables may be meant for another cluster. */
  readonly fallback?: { readonly credentials: Credentials; readonly without: readonly string[] };
}

/** Why a client cannot use an endpoint. */
interface Problem {
  readonly endpoint: string;
  readonly message: string;
  /** The error to end with, if waiting does not help. */
  readonly rejection?: Error;
}

/** What the endpoints of a cluster make of some credentials. */
interface Reception {
  readonly problems: readonly Problem[];
  readonly rejection: Error | undefined;
  /** Whether an endpoint takes connections, and none rejects the credentials. */
  readonly isAdmitted: boolean;
}

/**
 * Waits until the cluster takes connections, and resolves with the credentials that it accepts. Reports the
 * endpoints that fail, since they may still be starting. Rejects at once if the cluster rejects the client:
 * with InputError for a token at a native endpoint. `reads`: whether the client must read `/jepsen`.
 */
export async function admit(
  { endpoints, credentials, fallback }: Access,
  { reads, timeoutMs }: { readonly reads: boolean; readonly timeoutMs: number },
  report: (line: string) => void,
  signal: AbortSignal,
): Promise<Credentials> {
  if (endpoints.native.length + endpoints.etcd.length === 0)
    throw new InputError("--endpoints: expected host:port");
  const deadline = performance.now() + timeoutMs;
  for (let isFirst = true; ; isFirst = false) {
    const reception = await receptionOf(endpoints, credentials, reads);
    const [problem] = reception.problems;
    let other = reception;
    if (!reception.isAdmitted && fallback !== undefined) {
      other = await receptionOf(endpoints, fallback.credentials, reads);
      if (other.isAdmitted) {
        report(
          `ignoring ${fallback.without.join(", ")}: ${reception.rejection?.message ?? problem?.message}`,
        );
        return fallback.credentials;
      }
    }
    if (reception.rejection !== undefined && other.rejection !== undefined) throw reception.rejection;
    if (isFirst) for (const { message } of reception.problems) report(message);
    if (reception.isAdmitted) return credentials;
    if (performance.now() > deadline) throw new Error(problem?.message);
    await sleep(READY_POLL_MS, undefined, { signal });
  }
}

async function receptionOf(
  endpoints: Endpoints,
  credentials: Credentials,
  reads: boolean,
): Promise<Reception> {
  const problems = await problemsAt(endpoints, credentials, reads);
  let isReached = problems.length < endpoints.native.length + endpoints.etcd.length;
  const rejections = problems.map(async ({ endpoint, message, rejection }) => {
    if (rejection !== undefined) return rejection;
    const tls = await probeTls(endpoint, credentials.tls, PROBE_TIMEOUT_MS);
    if (tls === "accepted") isReached = true;
    return tls === "rejected" ? new Error(message) : undefined;
  });
  const rejection = (await Promise.all(rejections)).find((each) => each !== undefined);
  return { problems, rejection, isAdmitted: isReached && rejection === undefined };
}

/** Tries each endpoint as a client would. Rejects with InputError for an invalid one. */
export async function problemsAt(
  endpoints: Endpoints,
  credentials: Credentials,
  reads: boolean,
): Promise<Problem[]> {
  const problems = await Promise.all([
    ...endpoints.native.map((endpoint) => nativeProblem(endpoint, credentials, reads)),
    ...endpoints.etcd.map((endpoint) => etcdProblem(endpoint, credentials)),
  ]);
  return problems.filter((problem) => problem !== undefined);
}

async function nativeProblem(
  endpoint: string,
  credentials: Credentials,
  reads: boolean,
): Promise<Problem | undefined> {
  const options = { ...credentials, followLeader: false, connectTimeoutMs: PROBE_TIMEOUT_MS };
  try {
    await using client = await connect([endpoint], options);
    if (reads) await client.get(READY_KEY, { timeoutMs: PROBE_TIMEOUT_MS });
    return undefined;
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    if (error instanceof InvalidArgument) throw new InputError(`--endpoints: ${error.message}`);
    const message = `cannot use ${endpoint}: ${error.message}`;
    const isRejected = error instanceof Unauthenticated || error instanceof PermissionDenied;
    return { endpoint, message, ...(isRejected && { rejection: new InputError(message) }) };
  }
}

/** Tries a linearizable read. */
async function etcdProblem(endpoint: string, credentials: Credentials): Promise<Problem | undefined> {
  const connection = new GrpcConnection([endpoint], credentials);
  try {
    await connection.call(
      KV.method.range,
      { key: Buffer.from(READY_KEY) },
      { timeoutMs: PROBE_TIMEOUT_MS },
      false,
    );
    return undefined;
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    const message = `${endpoint} does not serve the etcd API: ${error.code}: ${error.message}`;
    const isRejected = error.code === "UNAUTHENTICATED" || error.code === "PERMISSION_DENIED";
    return { endpoint, message, ...(isRejected && { rejection: new Error(message) }) };
  } finally {
    connection.close();
  }
}
