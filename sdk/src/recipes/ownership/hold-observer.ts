import type { QuorateError } from "../../errors/quorate-error.ts";
import { processWide } from "../../process/process-wide.ts";

/** Called when an ownership ends, with the reason if it was lost. */
export type HoldEnd = (loss: QuorateError | undefined) => void;

/**
 * What an ownership is for. A leadership, a partition and a job are held for as long as their process lives.
 * A job's run is reported apart from the job, whose lock is also held between runs.
 */
export type HoldKind = "lock" | "permit" | "leadership" | "partition" | "job" | "job-run";

const holds = processWide<{ observer?: (kind: HoldKind) => HoldEnd }>("hold-observer", {});

/**
 * Sets the function that is called whenever this process acquires a lock, permit, leadership or partition.
 * Only `instrument` calls this, so the rest of the SDK does not depend on OpenTelemetry.
 */
export function observeHolds(onBegin: (kind: HoldKind) => HoldEnd): void {
  holds.observer = onBegin;
}

/** Reports a new ownership to the observer, if there is one. */
export function beginHold(kind: HoldKind): HoldEnd | undefined {
  return holds.observer?.(kind);
}
