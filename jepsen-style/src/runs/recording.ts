import { join } from "node:path";
import type { Api } from "../apis/api.ts";
import { HistoryWriter } from "../history/writer.ts";
import { Tally } from "../reports/tally.ts";
import type { Workload } from "../workloads/workload.ts";
import { Coverage } from "./coverage.ts";

/** The history and outcome counts of one workload in a run. */
export class Recording {
  readonly workload: Workload;
  readonly history: HistoryWriter;
  readonly coverage: Coverage;
  readonly tally = new Tally();
  /** The outcome counts for each API. */
  readonly byApi: Readonly<Record<Api, Tally>> = { native: new Tally(), etcd: new Tally() };

  /** Writes the history to a file in the directory, named after the workload. */
  constructor(workload: Workload, directory: string) {
    this.workload = workload;
    this.coverage = new Coverage(workload.name, workload.situations());
    this.history = new HistoryWriter(join(directory, `${workload.name}.jsonl`));
  }
}
