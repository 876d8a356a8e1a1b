import { expect, it } from "vitest";
import { rateBetween, totalsOf } from "./rates.ts";

const at = (second: number, count?: number) => {
  const operations = [
    { name: "put", count: `${count}`, durations: { boundsUs: ["2000"], counts: [`${count}`] } },
  ];
  return totalsOf([{ name: "n1", ...(count !== undefined && { report: { operations } }) }], second * 1_000);
};

it("measures the load between two reports", () =>
  expect(rateBetween(at(0, 10), at(2, 30))).toEqual({ perSecond: 10, p99Ms: 2 }));

it("reports no rate, rather than zero or a spike, when a node stops or returns", () => {
  for (const rate of [rateBetween(at(0, 10), at(1)), rateBetween(at(1), at(2, 9_000))]) {
    expect(rate).toEqual({ perSecond: undefined, p99Ms: undefined });
  }
});
