import { expect, it } from "vitest";
import { leaseBounds } from "../limits.ts";
import { TestMachine } from "../machine.test-support.ts";

const STEP_UNITS = 1_000;

it("ends the maximum number of leases and sessions in bounded steps", () => {
  const t = new TestMachine();
  const { machine } = t;
  const leases = Array.from({ length: leaseBounds.countMax }, (_, n) => t.lease({ session: n % 2 === 0 }));
  const body = { kind: "expire", term: t.term, leases, asOfIndex: machine.appliedIndex } as const;
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  const application = machine.begin(machine.appliedIndex + 1, t.term, [command]);
  while (!machine.isApplied) {
    const before = machine.roughLeaseCount;
    machine.beginStep(STEP_UNITS);
    application.step();
    expect(before - machine.roughLeaseCount).toBeLessThanOrEqual(STEP_UNITS + 1);
  }
  expect([machine.leaseCount, machine.roughSessionCount]).toEqual([0, 0]);
});
