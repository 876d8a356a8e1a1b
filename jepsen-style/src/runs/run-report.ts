import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CheckReport } from "../checks/report.ts";
import { renderReport } from "../reports/page.ts";
import { readRecord } from "../reports/run-record.ts";
import { describeTested } from "./coverage.ts";
import { hadFaults, type RunResults } from "./results.ts";
import { describeWaits } from "./wait-meter.ts";

/** Writes the HTML report for one workload from the files in the run's directory. */
export function writeReport(results: RunResults, workload: string, check: CheckReport): void {
  const { verdict, reasons, directory, nodes, timeLimitS, seed, unsafeTest, recoveryMs } = results;
  const tested = results.tested.filter((each) => each.workload === workload).map(describeTested);
  const page = renderReport({
    title: `${workload}, ${nodes} nodes, ${timeLimitS} s, seed ${seed}`,
    verdict,
    reasons,
    check,
    facts: {
      Workloads: results.workloads.join(", "),
      ...(tested.length > 0 && { Tested: tested.join("; ") }),
      Faults: results.nemeses.join(", ") || "none",
      ...(results.zoneRoundTripMs === 0
        ? {}
        : { "Round trip between zones": `${results.zoneRoundTripMs} ms` }),
      Load: `${results.concurrency} clients, ${results.rate} operations per second, ${results.keys} keys`,
      "Longest wait of each client": describeWaits(results.waits),
      ...(hadFaults(results.faults) && {
        Recovery: recoveryMs === null ? "none" : `${recoveryMs} ms after the last fault`,
      }),
      States: results.convergence.kind,
      ...(unsafeTest === null ? {} : { "Deliberate defect": unsafeTest }),
      Files: directory,
    },
    record: readRecord(join(directory, `${workload}.jsonl`), join(directory, "nemesis.jsonl")),
  });
  writeFileSync(join(directory, `${workload}.html`), page);
}
