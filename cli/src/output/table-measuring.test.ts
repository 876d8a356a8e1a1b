import stringWidth from "string-width";
import { expect, it, vi } from "vitest";
import { tableLines } from "./table.ts";

vi.mock("string-width", { spy: true });

it("measures each cell once, also if it drops a column", () => {
  const columns = [
    { heading: "KEY", align: "left" },
    { heading: "NOTE", align: "left", optional: true },
  ];
  expect(tableLines(columns, [["café", "très long"]], 10)).toEqual(["KEY", "café"]);
  expect(stringWidth).toHaveBeenCalledTimes(4);
});
