import { type Profiler, Session } from "node:inspector";
import { pathToFileURL } from "node:url";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";

/** Arguments for a worker thread that collects code coverage. */
export interface Probed {
  readonly bundle: string;
  /** Whether to collect block coverage. Function coverage alone has negligible overhead. */
  readonly detailed: boolean;
  /** Responds to each message with the bundle's function and block coverage since the thread started. */
  readonly port: MessagePort;
}

if (parentPort !== null) await probe(workerData as Probed);

/** V8 only counts code compiled after this, so the bundle is loaded last. */
async function probe({ bundle, detailed, port }: Probed): Promise<void> {
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.startPreciseCoverage", { callCount: false, detailed });
  const { href } = pathToFileURL(bundle);
  await import(href);
  port.on("message", () => {
    session.post("Profiler.takePreciseCoverage", (error, { result }) => {
      if (error !== null) throw error;
      port.postMessage(result.find(({ url }) => url === href)?.functions ?? []);
    });
  });
}

/** Coverage of a bundle's functions and their blocks in one thread. */
export type RanFunctions = readonly Profiler.FunctionCoverage[];
