import { expect, it } from "vitest";
import { Day } from "./day.ts";
import { runTraffic } from "./traffic/traffic.ts";

/** Recovery timeout in milliseconds, long enough that only a permanently broken recipe fails. */
const WAIT_TIMEOUT_MS = 90_000;

it("every recipe recovers after the cluster's leader is killed, and after a restore from backup", async () => {
  const said: string[] = [];
  await using day = await Day.begin({
    ttlMs: 3_000,
    timeoutMs: WAIT_TIMEOUT_MS,
    say: (line) => void said.push(line),
  });
  await day.injectFault("leader killed", 1_000);
  await day.injectFault("all frozen", 4_000);
  await day.restore();
  await day.end();
  expect(day.findings, said.join("\n")).toEqual([]);
  expect(day.missing).toEqual([]);
});

it("no request between applications fails while their cluster fails and is repaired", async () => {
  expect(await runTraffic({ ttlMs: 3_000, timeoutMs: WAIT_TIMEOUT_MS, say: () => undefined })).toEqual([]);
});
