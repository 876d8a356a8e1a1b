import { setTimeout as sleep } from "node:timers/promises";
import { KV } from "#proto/etcd";
import { connect, InvalidArgument, PermissionDenied, QuorateError, Unauthenticated } from "#sdk";
import type { Api } from "../apis/api.ts";
import { EtcdError } from "../apis/call-error.ts";
import { GrpcConnection } from "../apis/grpc-connection.ts";
import { InputError } from "../checks/input-error.ts";
import type { Credentials } from "./security.ts";
import { probeTls } from "./tls-probe.ts";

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
  /** The variables that turn TLS on, unless a flag does. The shell may be set up for another cluster. */
  readonly tlsVariables: readonly string[];
}

/** Why a client cannot use an endpoint. */
interface Problem {
  readonly endpoint: string;
  readonly message: string;
  /** The error to end with, if waiting does not help. */
  readonly rejection?: Error;
}

/**
 * Waits until the cluster takes connections, and resolves with the credentials that it accepts. Reports the
 * endpoints that fail, since they may still be starting. Rejects at once if the cluster rejects the client:
 * with InputError for a token at a native endpoint. `reads`: whether the client must read `/jepsen`.
 */
export async function admit(
  { endpoints, credentials, tlsVariables }: Access,
  { reads, timeoutMs }: { readonly reads: boolean; readonly timeoutMs: number },
  report: (line: string) => void,
  signal: AbortSignal,
): Promise<Credentials> {
  if (endpoints.native.length + endpoints.etcd.length === 0)
    throw new InputError("--endpoints: expected host:port");
  const deadline = performance.now() + timeoutMs;
  for (let isFirst = true; ; isFirst = false) {
    const problems = await problemsAt(endpoints, credentials, reads);
    const rejection = problems.find((problem) => problem.rejection !== undefined)?.rejection;
    if (rejection !== undefined) throw rejection;
    const ports = await Promise.all(
      problems.map(({ endpoint }) => probeTls(endpoint, credentials.tls, PROBE_TIMEOUT_MS)),
    );
    const isReached =
      problems.length < endpoints.native.length + endpoints.etcd.length || ports.includes("accepted");
    if (!isReached && ports.includes("plaintext") && tlsVariables.length > 0) {
      // A shell that asks for TLS never sends a token without it.
      const token = credentials.token === undefined ? "" : ", and sending no token; unset them to send it";
      report(`the cluster does not use TLS: ignoring ${tlsVariables.join(", ")}${token}`);
      return await admit(
        { endpoints, credentials: {}, tlsVariables: [] },
        { reads, timeoutMs },
        report,
        signal,
      );
    }
    const mismatch = problems.find((_, at) => ports[at] === "rejected" || ports[at] === "plaintext");
    if (mismatch !== undefined) throw new Error(mismatch.message);
    if (isFirst) for (const { message } of problems) report(message);
    if (isReached) return credentials;
    if (performance.now() > deadline) throw new Error(problems[0]?.message);
    await sleep(READY_POLL_MS, undefined, { signal });
  }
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
