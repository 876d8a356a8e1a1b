import { expect, it } from "vitest";
import { operationBounds } from "../bounds.ts";
import { applicationIn, LoadSource } from "../load-source.ts";
import { LoadMeter } from "./load-meter.ts";

it("counts an application's hosts together, and clients without a name by host", () => {
  const meter = new LoadMeter();
  for (const address of ["10.0.0.1:1", "10.0.0.1:2", "fd00::2:1"]) {
    meter.called(new LoadSource("shop", address, "cart"), true, 10);
    meter.called(new LoadSource("shop", address), false, 1);
  }
  meter.sent(new LoadSource("other", "10.0.0.1:1", "cart"), 7);
  expect(meter.sources).toMatchObject([
    { user: "shop", application: "cart", host: "fd00::2", counts: { writes: 3, receivedBytes: 30 } },
    { user: "shop", application: "", host: "10.0.0.1", counts: { reads: 2 } },
    { user: "shop", application: "", host: "fd00::2", counts: { reads: 1 } },
    { user: "other", application: "cart", counts: { reads: 0, sentBytes: 7 } },
  ]);
});

it("keeps a busy newcomer and the total among any number of quiet sources", () => {
  const meter = new LoadMeter();
  const quiet = 10 * operationBounds.loadSourcesMax;
  for (let at = 0; at < quiet; at++) {
    meter.called(new LoadSource("", "h:1", `job-${at}`), false, 1);
    if (at >= quiet / 2) for (const _ of [1, 2]) meter.called(new LoadSource("", "h:1", "busy"), true, 1);
  }
  expect(meter.sources.length).toBeLessThanOrEqual(operationBounds.loadSourcesMax);
  expect(meter.sources.find(({ application }) => application === "busy")?.counts.writes).toBe(quiet);
  expect(meter.total).toMatchObject({ reads: quiet, writes: quiet });
});

it.each([
  ["billing grpc-go/1.60.0", "billing"],
  ["%40shop%2Fk%C3%A4se grpc-node-js/1.14.0", "@shop/käse"],
  ["a%1B%0A%zz", "a??%zz"],
  ["x".repeat(500), "x".repeat(128)],
  ["grpc-go/1.60.0", ""],
  [undefined, ""],
])("finds the application in the user agent %s", (userAgent, application) => {
  expect(applicationIn(userAgent)).toBe(application);
});
