import { expect, it } from "vitest";
import { electionPath } from "../workload/elections.ts";
import { command, HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";

const path = "/m/orders/messages/ready-9/0000000000000007/claim";

/** A run in which a client owns `key` through a session with a two-second TTL. */
function owning(key: string): { run: HandMadeRun; lease: number; token: number } {
  const run = new HandMadeRun();
  const lease = run.grant(true);
  return { run, lease, token: run.put(key, "", { sequential: true, lease }) };
}

function expire(run: HandMadeRun, lease: number): void {
  run.trueMs += 5_000;
  run.run(command({ kind: "expire", term: 1, asOfIndex: run.nodes[0].lastIndex, leases: [lease] }));
}

it("reports MUTEX when a client still claims an ownership that it released", () => {
  const { run, token } = owning(path);
  expect(violationOf(() => run.client({ kind: "stillOwned", path, token }))).toBeUndefined();
  run.delete(`${path}/${String(token).padStart(16, "0")}`);
  run.trueMs += 1;
  expect(violationOf(() => run.client({ kind: "stillOwned", path, token }))).toBe("MUTEX");
});

it("reports MUTEX when a client still claims ownership after its session has expired by its own clock", () => {
  const { run, lease, token } = owning(path);
  expire(run, lease);
  run.trueMs += 400;
  expect(violationOf(() => run.client({ kind: "stillOwned", path, token }))).toBeUndefined();
  run.trueMs += 100;
  expect(violationOf(() => run.client({ kind: "stillOwned", path, token }))).toBe("MUTEX");
});

it("does not report MUTEX while a client has yet to learn that another client deleted its entry", () => {
  const { run, token } = owning(electionPath);
  run.delete(`${electionPath}/${String(token).padStart(16, "0")}`);
  run.trueMs += 1_000;
  expect(violationOf(() => run.client({ kind: "stillOwned", path: electionPath, token }))).toBeUndefined();
});
