import { expect, it } from "vitest";
import { HandMadeRun, violationOf } from "../invariants/hand-made-run.test-support.ts";

const [left, right] = ["/c/left", "/c/right"];

it("reports COPY when a publish overwrites a version that the publisher had not seen", () => {
  const run = new HandMadeRun();
  const seen = run.put(left, "1");
  const unseen = run.put(left, "2");
  const revision = run.put(left, "3");
  const published = { kind: "configPublished", copy: 1, revision, documents: { left: 3 } } as const;
  expect(violationOf(() => run.client({ ...published, ifRevision: unseen }))).toBeUndefined();
  expect(violationOf(() => run.client({ ...published, ifRevision: seen }))).toBe("COPY");
});

it("reports COPY when the stored document differs from the published one", () => {
  const run = new HandMadeRun();
  const revision = run.put(right, "3");
  const published = { kind: "configPublished", copy: 1, revision, ifRevision: 0 } as const;
  expect(violationOf(() => run.client({ ...published, documents: { right: 4 } }))).toBe("COPY");
});

it("reports COPY when a cache differs from the state at its revision, or is behind the revision it announced", () => {
  const run = new HandMadeRun();
  const revision = run.put("/r/a", "1");
  const entries = [run.see("/r/a")].filter((entry) => entry !== undefined);
  const seen = { kind: "cacheSeen", copy: 1, path: "/r", revision, entries, reached: revision } as const;
  expect(violationOf(() => run.client(seen))).toBeUndefined();
  expect(violationOf(() => run.client({ ...seen, reached: revision + 1 }))).toBe("COPY");
  const other = new HandMadeRun();
  other.put("/r/a", "1");
  expect(violationOf(() => other.client({ ...seen, entries: [] }))).toBe("COPY");
});
