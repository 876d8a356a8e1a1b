import type { Meter } from "@opentelemetry/api";
import { jobSuccesses } from "../recipes/schedule/job-successes.ts";

/** Reports when each job of this process last succeeded. */
export function measureJobs(meter: Meter): void {
  const lastSuccess = meter.createObservableGauge("quorate.job.last_success.time", {
    description: "The Unix time at which the last successful run of a scheduled job ended",
    unit: "s",
  });
  lastSuccess.addCallback((result) => {
    for (const [key, calls] of Map.groupBy(jobSuccesses, (each) => each.key)) {
      const endedAtMs = Math.max(...calls.map((each) => each.endedAtMs ?? 0));
      if (endedAtMs > 0) result.observe(endedAtMs / 1_000, { "quorate.path": key });
    }
  });
}
