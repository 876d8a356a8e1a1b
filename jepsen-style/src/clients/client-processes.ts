import type { Workload } from "../workloads/workload.ts";
import type { Client, ClientOptions } from "./client.ts";
import { ClientProcess } from "./client-process.ts";

/** Maximum number of clients per process. They are killed and paused together. */
const CLIENTS_MAX = 4;

/** The child processes that host a run's clients when a nemesis targets clients. */
export class ClientProcesses {
  /** The processes by number. A process that has exited is replaced when one of its clients is reopened. */
  readonly #processes = new Map<number, ClientProcess>();

  /** The processes that are running. */
  get alive(): ClientProcess[] {
    return [...this.#processes.values()].filter(({ hasEnded }) => !hasEnded);
  }

  /** Opens a client for the worker. Rejects with the SDK's error when it gets no session in time. */
  open(worker: number, workload: Workload, options: ClientOptions): Promise<Client> {
    const number = Math.floor(worker / CLIENTS_MAX);
    let present = this.#processes.get(number);
    if (present === undefined || present.hasEnded) {
      present = new ClientProcess();
      this.#processes.set(number, present);
    }
    return present.open(workload, options);
  }

  /** Ends all processes. */
  async end(): Promise<void> {
    await Promise.all(this.alive.map((each) => each.end()));
  }
}
