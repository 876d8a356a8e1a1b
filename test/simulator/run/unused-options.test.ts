import { expect, it } from "vitest";
import { drawOptions } from "./options.ts";
import { UnusedOptions } from "./unused-options.ts";

it("reports simulation options that never varied, and faults or workloads that never occurred", () => {
  const unused = new UnusedOptions();
  const run = drawOptions(1, {
    theme: "elections",
    workloads: ["registers"],
    faults: { kill: 1 },
    syncMs: 2,
  });
  unused.add(run);
  unused.add({ ...run, workloads: ["load"], seed: 2, copyMs: run.copyMs + 1 });
  const [themes, workloads, faults, fixed, ...rest] = unused.text();
  expect(themes).toMatch(/^unused themes: everything, staleLeaders, .*rights, etcd$/);
  expect(workloads).toContain("strings");
  expect(workloads).not.toMatch(/registers| load/);
  expect(faults).toContain("power");
  expect(faults).not.toMatch(/ kill,/);
  expect(fixed).toContain("syncMs");
  expect(fixed).not.toMatch(/copyMs|heartbeatMs/);
  expect(rest).toEqual([]);
});

it("reports no unused options when the runs cover all of them", () => {
  const unused = new UnusedOptions();
  for (let seed = 1; seed <= 2_000; seed += 1) unused.add(drawOptions(seed));
  expect(unused.text()).toEqual([]);
});
