import { afterEach, expect, it, vi } from "vitest";
import { noQuorum } from "../node/failure.js";
import type { Fresh } from "../node/requests/reads.js";
import { QuorumCheck } from "./quorum-check.js";

afterEach(() => void vi.useRealTimers());

it("serves simultaneous pings with one read, and reports a quorum that was lost later", async () => {
  vi.useFakeTimers();
  const reads: Fresh[] = [];
  const check = new QuorumCheck({ read: (fresh) => void reads.push(fresh) });
  const pings = Array.from({ length: 1_000 }, () => check.confirm());
  expect(reads).toHaveLength(1);
  reads[0]?.();
  await Promise.all(pings);
  vi.advanceTimersByTime(100);
  const later = check.confirm();
  reads[1]?.(noQuorum);
  await expect(later).rejects.toMatchObject({ code: "NO_QUORUM" });
});
