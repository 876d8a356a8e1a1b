import { setImmediate as turn } from "node:timers/promises";
import { beforeEach, expect, test } from "vitest";
import { eventuallyPasses } from "../../../test/eventually.ts";
import { ClientProcesses } from "../clients/client-processes.ts";
import type { Subject } from "../cluster/subject.ts";
import { seededRandom } from "../random/seeded-random.ts";
import type { Fault, Nemesis } from "./nemesis.ts";
import { runNemeses } from "./schedule.ts";

/** A seed with a short gap between the first two faults. */
const SEED = 75;
/** A seed with a short fault, followed quickly by another. */
const SEED_OF_SHORT_FAULTS = 952;

const nobody: Subject = {
  names: [],
  credentials: {},
  clientProcesses: new ClientProcesses(),
  problems: [],
  endpointOf: () => "",
  restart: () => undefined,
  waitUntilReady: async () => true,
  statuses: async () => [],
  close: async () => undefined,
};

let healed: string[];
beforeEach(() => {
  healed = [];
});

function fault(description: string, heal: () => void = () => undefined): Fault {
  return {
    description,
    heal: async () => {
      await turn();
      healed.push(description);
      heal();
    },
  };
}

/** Runs two nemeses until the second one strikes. */
function runTwo(first: Fault, second: () => Promise<Fault>): Promise<void> {
  const over = new AbortController();
  let strikes = 0;
  const strike = async (): Promise<Fault> => {
    if (++strikes === 1) return first;
    over.abort();
    return second();
  };
  const nemeses: Nemesis<Subject>[] = ["a", "b"].map((name) => ({ name, strike }));
  return runNemeses(nemeses, nobody, seededRandom(SEED), () => undefined, over.signal);
}

test("a failure to inject a fault ends the run after the other faults are healed", async () => {
  const run = runTwo(fault("first"), async () => {
    throw new Error("no strike");
  });
  await expect(run).rejects.toThrow("no strike");
  expect(healed).toEqual(["first"]);
});

test("a failure to heal a fault in the background also ends the run", async () => {
  const stuck = fault("first", () => {
    throw new Error("no end");
  });
  const run = runTwo(stuck, async () => {
    await eventuallyPasses(() => expect(healed).toEqual(["first"]));
    await turn();
    return fault("second");
  });
  await expect(run).rejects.toThrow("no end");
  expect(healed).toEqual(["first", "second"]);
});

test("a single nemesis leaves a fault-free gap after each fault", async () => {
  const over = new AbortController();
  let strikes = 0;
  let hadTime = false;
  const alone: Nemesis<Subject> = {
    name: "alone",
    strike: async () => {
      if (++strikes === 2) over.abort();
      return fault("alone", () => {
        if (strikes === 1) setTimeout(() => (hadTime = strikes === 1), 0);
      });
    },
  };
  await runNemeses([alone], nobody, seededRandom(SEED_OF_SHORT_FAULTS), () => undefined, over.signal);
  expect([strikes, hadTime]).toEqual([2, true]);
});
