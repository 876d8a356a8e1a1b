import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Machines } from "./machines.ts";
import { FAKETIME, skipUnless } from "./needed-tool.ts";
import { Page } from "./page.ts";

it("a clock that jumps: the node refuses tokens until the clock is set", async (context) => {
  skipUnless(existsSync(FAKETIME), context, "faketime, which sets a clock, is not installed");
  await using machines = await Machines.start();
  const machine = machines.machine("n3");
  const clock = join(machine.root, "clock");
  writeFileSync(clock, "+0");
  machine.setClock = () => writeFileSync(clock, "+0");
  machine.env = {
    LD_PRELOAD: FAKETIME,
    FAKETIME_TIMESTAMP_FILE: clock,
    FAKETIME_NO_CACHE: "1",
    FAKETIME_DONT_FAKE_MONOTONIC: "1",
  };
  await machine.end("SIGTERM");
  machine.start();
  await machines.type("admin", "quorate token create root --ttl 90d > token");
  await machines.type("admin", "export QUORATE_TOKEN_FILE=token");
  await machines.expectHealthy();
  writeFileSync(clock, "+400d");
  const page = new Page("clock-jump");
  await machines.expectSymptoms(page, "quorate get /kept --endpoints 10.0.0.3:7400");
  const checked = await machines.follow(page, "Check");
  expect(yearOf(checked[3])).toBeGreaterThan(yearOf(checked[2]));
  await machines.follow(page, "Fix");
  await machines.expectHealthy();
});

/** The year in the output of `date`. */
function yearOf(date = ""): number {
  return Number(/\b\d{4}\b/.exec(date)?.[0]);
}
