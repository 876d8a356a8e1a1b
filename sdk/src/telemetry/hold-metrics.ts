import type { Meter } from "@opentelemetry/api";
import { processWide } from "../process/process-wide.ts";
import { type HoldKind, observeHolds } from "../recipes/ownership/hold-observer.ts";

/** Upper bounds in seconds, from the lock of one request to a leadership. */
const holdBuckets = [0.01, 0.05, 0.1, 0.5, 1, 5, 10, 60, 300, 3_600];

/** The ownerships that this process holds, oldest first, for each kind that it has ever held. */
const held = processWide(
  "held-by-kind",
  new Map<HoldKind, Set<{ readonly sinceMs: number }>>([["lock", new Set()]]),
);

/** Reports the locks, permits, leaderships and partitions of all clients in this process. */
export function measureHolds(meter: Meter): void {
  const duration = meter.createHistogram("quorate.lock.hold.duration", {
    description: "How long locks, permits, leaderships and partitions were held",
    unit: "s",
    advice: { explicitBucketBoundaries: holdBuckets },
  });
  const lost = meter.createCounter("quorate.lock.lost", {
    description: "Locks, permits, leaderships and partitions that ended without a release",
    unit: "{lock}",
  });
  // The histogram never sees a holder that hangs.
  const oldest = meter.createObservableGauge("quorate.lock.oldest.age", {
    description: "How long the oldest current lock of each kind has been held",
    unit: "s",
  });
  oldest.addCallback((result) => {
    for (const [kind, [first]] of held) {
      result.observe(first === undefined ? 0 : secondsSince(first.sinceMs), { "quorate.lock.kind": kind });
    }
  });
  // Another copy of the SDK in this process may be too old to name the kind.
  observeHolds((kind = "lock") => {
    const hold = { sinceMs: performance.now() };
    const holds = held.get(kind) ?? new Set();
    held.set(kind, holds.add(hold));
    return (loss) => {
      holds.delete(hold);
      // Closing the client is a way to release.
      const isLost = loss !== undefined && loss.code !== "CLOSED";
      const attributes = { "quorate.lock.kind": kind, ...(isLost && { "error.type": loss.code }) };
      duration.record(secondsSince(hold.sinceMs), attributes);
      if (isLost) lost.add(1, attributes);
    };
  });
}

function secondsSince(ms: number): number {
  return (performance.now() - ms) / 1_000;
}
