import { expect, it } from "vitest";
import { PARTITION_COUNT } from "../workload/partitions.ts";
import { HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";

const path = "/p/orders/partitions/0";
const queued = { sequential: true };

it("reports PARTITION when a worker keeps working on a lost partition past the grace period", () => {
  const run = new HandMadeRun();
  const token = run.put(path, "a", queued);
  const second = run.put(path, "b", queued);
  run.client({ kind: "partitionHeld", path, token });
  expect(violationOf(() => run.client({ kind: "partitionHeld", path, token: second }))).toBe("PARTITION");
});

it("reports PARTITION when a partition is released while its work is running", () => {
  const run = new HandMadeRun();
  const token = run.put(path, "a", queued);
  run.client({ kind: "partitionLeft", path, token, code: undefined });
  run.client({ kind: "partitionLeft", path, token, code: "SESSION_EXPIRED" });
  expect(violationOf(() => run.client({ kind: "partitionLeft", path, token, code: "CLOSED" }))).toBe(
    "PARTITION",
  );
});

it("reports PARTITION when a partition ends up unprocessed although a worker exists", () => {
  const run = new HandMadeRun();
  const { observer, nodes, trueMs } = run;
  const end = (ms: number) => () =>
    observer.finish({ healed: nodes, healedMs: trueMs, settledMs: trueMs, trueMs: trueMs + ms });
  for (let id = 1; id < PARTITION_COUNT; id += 1) run.put(`/p/orders/partitions/${id}`, "a", queued);
  run.put("/p/orders/workers", JSON.stringify({ workers: { a: [0, 1, 2, 3, 4] } }));
  expect(violationOf(end(7_501))).toBeUndefined();
  run.client({ kind: "workerJoined" });
  expect(violationOf(end(7_500))).toBeUndefined();
  expect(violationOf(end(7_501))).toBe("PARTITION");
});

it("reports PARTITION when work continues after its worker left, or a worker never finishes leaving", () => {
  const run = new HandMadeRun();
  const token = run.put(path, "a", queued);
  run.client({ kind: "partitionHeld", path, token });
  run.client({ kind: "workerLeaves" });
  const { observer, nodes, trueMs } = run;
  const end = { healed: nodes, healedMs: trueMs, settledMs: trueMs, trueMs: trueMs + 7_501 };
  expect(violationOf(() => observer.finish(end))).toBe("PARTITION");

  const other = new HandMadeRun();
  const held = { path, token: other.put(path, "a", queued) };
  other.client({ kind: "partitionHeld", ...held });
  expect(violationOf(() => other.client({ kind: "workerLeft" }))).toBe("PARTITION");
});

it("reports PARTITION when a partition is held by a worker other than its assignee", () => {
  const run = new HandMadeRun();
  run.put("/p/orders/workers", JSON.stringify({ workers: { a: [0, 1, 2], b: [3, 4] } }));
  for (let id = 0; id < PARTITION_COUNT; id += 1) run.put(`/p/orders/partitions/${id}`, "a", queued);
  run.client({ kind: "workerJoined" });
  const { observer, nodes, trueMs } = run;
  const end = { healed: nodes, healedMs: trueMs, settledMs: trueMs, trueMs: trueMs + 7_501 };
  expect(violationOf(() => observer.finish(end))).toBe("PARTITION");
});
