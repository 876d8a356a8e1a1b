import { expect, it } from "vitest";
import { featureTable } from "./report.ts";
import { rowsOf } from "./rows.ts";
import { NO_EQUIVALENT } from "./turns.ts";

const systems = [
  { name: "quorate", title: "Quorate" },
  { name: "quorate", title: "previous" },
  { name: "etcd", title: "etcd" },
];
const took = (...runs) => ({ client: "", runs });

it("shows how many times as fast Quorate is, for rates and for times, beside the aim", () => {
  const [, election, load] = featureTable(systems, [
    { ...rowsOf("election", "large", [1])[0], outcomes: [took(2, 2, 9), took(4, 4, 4), took(3, 3, 3)] },
    { ...rowsOf("import", "large", [1])[0], outcomes: [took(100), took(400), NO_EQUIVALENT] },
  ]);
  expect(election.slice(2)).toEqual([
    "/s",
    "500",
    "250",
    "333",
    "2.00",
    "1.50",
    "2 × etcd: missed by 25.0 %",
  ]);
  expect(load.slice(2)).toEqual(["ms", "100", "400", "–", "4.00", "–", "3 × baseline: met"]);
});

it("allows ten times the data to cost twelve times as much", () => {
  const growth = (ms) => {
    const [base, tenfold] = rowsOf("ls", "small", [1, 10]);
    const results = [
      { ...base, outcomes: [took(100)] },
      { ...tenfold, outcomes: [took(ms)] },
    ];
    return featureTable(systems.slice(0, 1), results).at(-1).at(-1);
  };
  expect(growth(1_200)).toBe("12.0 ×, at most 12.0: met");
  expect(growth(1_500)).toBe("15.0 ×, at most 12.0: missed by 25.0 %");
});
