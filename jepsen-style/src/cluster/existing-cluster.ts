import { setTimeout as sleep } from "node:timers/promises";
import { connect, InvalidArgument, type NodeStatus, type Quorate } from "#sdk";
import type { Api } from "../apis/api.ts";
import { InputError } from "../checks/input-error.ts";
import { ClientProcesses } from "../clients/client-processes.ts";
import { type Endpoints, PROBE_TIMEOUT_MS, problemsAt, READY_POLL_MS } from "./admission.ts";
import type { Credentials } from "./security.ts";
import type { Subject } from "./subject.ts";

/** An existing cluster. The suite only connects to it, and does not start or stop its nodes. */
export class ExistingCluster implements Subject {
  /** The endpoints, used as node names because nothing else is known about the nodes. */
  readonly names: readonly string[];
  readonly problems: string[] = [];
  readonly credentials: Credentials;
  readonly clientProcesses = new ClientProcesses();
  readonly #endpoints: Endpoints;
  /** Undefined if the run uses only the etcd API: the store need not be Quorate then. */
  readonly #client: Quorate | undefined;

  private constructor(endpoints: Endpoints, credentials: Credentials, client: Quorate | undefined) {
    this.names = client === undefined ? endpoints.etcd : endpoints.native;
    this.credentials = credentials;
    this.#endpoints = endpoints;
    this.#client = client;
  }

  /** Connects to the nodes at these endpoints. Rejects with InputError for an invalid one. */
  static async open(endpoints: Endpoints, credentials: Credentials): Promise<ExistingCluster> {
    if (endpoints.etcd.length > 0 && endpoints.native.length === 0) {
      return new ExistingCluster(endpoints, credentials, undefined);
    }
    try {
      const client = await connect([...endpoints.native], { ...credentials, session: false });
      return new ExistingCluster(endpoints, credentials, client);
    } catch (error) {
      throw error instanceof InvalidArgument ? new InputError(`--endpoints: ${error.message}`) : error;
    }
  }

  endpointOf(name: string, api: Api): string {
    const endpoint = this.#endpoints[api][this.names.indexOf(name)];
    if (endpoint === undefined) throw new Error(`no node ${name} with the ${api} API`);
    return endpoint;
  }

  restart(): void {}

  async waitUntilReady(timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const [statuses, etcdProblems] = await Promise.all([
        this.statuses(),
        problemsAt({ ...this.#endpoints, native: [] }, this.credentials, false),
      ]);
      if (statuses.length === this.#endpoints.native.length && etcdProblems.length === 0) return true;
      if (performance.now() > deadline) {
        for (const { message } of await problemsAt(this.#endpoints, this.credentials, false))
          this.problems.push(message);
        return false;
      }
      await sleep(READY_POLL_MS, undefined, { signal });
    }
  }

  async statuses(): Promise<NodeStatus[]> {
    const client = this.#client;
    if (client === undefined) return [];
    const calls = this.names.map((endpoint) => client.status(endpoint, { timeoutMs: PROBE_TIMEOUT_MS }));
    return (await Promise.allSettled(calls)).flatMap((result) =>
      result.status === "fulfilled" ? result.value : [],
    );
  }

  async close(): Promise<void> {
    await this.#client?.close();
  }
}
