import type { Way } from "../drivers/driver.ts";
import type { Slice, SliceResult } from "../load/loop.ts";
import { type Latencies, latenciesOf } from "../statistics.ts";
import { LineProcess } from "../systems/line-process.ts";
import type { System } from "../systems/system.ts";
import { peakBytes, processorSeconds, resetPeak } from "../systems/usage.ts";

/** The result of one measurement interval. */
export interface Run extends Latencies {
  /** Operations acknowledged during the measurement. */
  readonly acknowledged: number;
  /** Acknowledged operations per second. */
  readonly perSecond: number;
  /** CPU time per operation in microseconds, summed over all servers. */
  readonly serversMicros: number;
  /** CPU time per operation of the load generator, in microseconds. */
  readonly loadMicros: number;
  /** Sum of the servers' peak resident memory. */
  readonly peakBytes: number;
}

/**
 * A load generator process that is reused across measurements, to keep its connections and JIT-compiled code.
 */
export class LoadGenerator implements AsyncDisposable {
  readonly #system: System;
  readonly #process: LineProcess;

  private constructor(system: System, process: LineProcess) {
    this.#system = system;
    this.#process = process;
  }

  /**
   * Starts the load generator and waits until it has connected. `dir` is the directory that the driver
   * prepared.
   */
  static async start(system: System, way: Way, size: number, dir = ""): Promise<LoadGenerator> {
    const { endpoints, etcdEndpoints, sdk, access } = system;
    const { leader } = await system.status();
    const target = {
      endpoints,
      leader: endpoints[leader] ?? "",
      byEtcd: etcdEndpoints?.[leader],
      sdk,
      access,
    };
    const process = new LineProcess(way.command({ ...target, size, dir }));
    await process.line();
    return new LoadGenerator(system, process);
  }

  /**
   * Runs one time slice of load. Throws unless the store's revision rose by `revisions` per acknowledged
   * operation.
   */
  async run(
    { count = 2 ** 30, ms, pauseMs = 0 }: Partial<Slice> & Pick<Slice, "ms">,
    revisions: number,
  ): Promise<Run> {
    const system = this.#system;
    const cpu = () => ({
      servers: processorSeconds(system.pids),
      load: processorSeconds([this.#process.pid]),
    });
    const before = await system.status();
    resetPeak(system.pids);
    const start = cpu();
    const line = await this.#process.request(`${count} ${Math.round(ms)} ${pauseMs}`);
    const end = cpu();
    const { elapsedMicros, micros }: SliceResult = JSON.parse(line);
    const acknowledged = micros.length;
    const { revision } = await system.status();
    if (acknowledged === 0 || revision - before.revision < acknowledged * revisions) {
      throw new Error(
        `${system.title} acknowledged ${acknowledged} operations in ${revision - before.revision} revisions`,
      );
    }
    const busyMicros = pauseMs === 0 ? elapsedMicros : micros.reduce((sum, each) => sum + each, 0);
    return {
      acknowledged,
      perSecond: (acknowledged * 1e6) / busyMicros,
      ...latenciesOf(micros),
      serversMicros: ((end.servers - start.servers) * 1e6) / acknowledged,
      loadMicros: ((end.load - start.load) * 1e6) / acknowledged,
      peakBytes: peakBytes(system.pids),
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#process.finish();
  }
}

/** Measures writes with a newly started load generator. */
export async function measure(
  system: System,
  way: Way,
  {
    size,
    warmUpMs,
    measuredMs,
  }: { readonly size: number; readonly warmUpMs: number; readonly measuredMs: number },
): Promise<Run> {
  await using generator = await LoadGenerator.start(system, way, size);
  await generator.run({ ms: warmUpMs }, 1);
  return await generator.run({ ms: measuredMs }, 1);
}
