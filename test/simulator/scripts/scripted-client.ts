import type { Quorate, WatchEvent, WatchOptions } from "#sdk";
import type { Process } from "../world/process.ts";
import type { Remote, ScriptClock } from "./script-clock.ts";

/** What a watch has reported so far. */
export interface Observed {
  readonly events: WatchEvent[];
  /** The revision of the last event; 0 before the first. */
  revision: number;
  /** Why the watch has failed; undefined while it is open. */
  error: unknown;
}

/** What a script can do with a client besides calling its methods. */
export interface ClientControls {
  readonly process: Process;
  /** Runs code in the client's process, such as a loop. `sleep` uses that process's clock. */
  run<Result>(
    work: (client: Quorate, sleep: (ms: number) => Promise<void>) => Result,
  ): Promise<Awaited<Result>>;
  /** Starts a watch, and collects its events. */
  observe(path: string, options?: WatchOptions): Observed;
}

/** The SDK's client in a process of its own. */
export type ScriptedClient = ClientControls & Remote<Quorate>;

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

export function scriptedClient(clock: ScriptClock, process: Process, client: Quorate): ScriptedClient {
  const controls: ClientControls = {
    process,
    run: (work) => clock.runIn(process, () => work(client, sleep)),
    observe: (path, options) => {
      const observed: Observed = { events: [], revision: 0, error: undefined };
      void clock.runIn(process, () => collect(client.watch(path, options), observed));
      return observed;
    },
  };
  return Object.setPrototypeOf(controls, clock.remote(process, client));
}

async function collect(watch: AsyncIterable<WatchEvent>, observed: Observed): Promise<void> {
  try {
    for await (const event of watch) {
      observed.events.push(event);
      observed.revision = event.revision;
    }
  } catch (error) {
    observed.error = error;
  }
}
