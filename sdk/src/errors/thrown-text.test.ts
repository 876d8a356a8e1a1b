import { expect, it } from "vitest";
import { JobFailed } from "./quorate-error.ts";
import { runError, storedReason, thrownText } from "./thrown-text.ts";

it.each([
  [new Error("password=s3cret"), "Error"],
  [Object.assign(new Error("Command failed: pg_dump s3cret"), { code: 1, reason: "s3cret" }), "Error (1)"],
  [Object.assign(new Error(), { name: "the s3cret is", code: "a s3cret" }), "Error"],
  ["s3cret", "Error"],
  [runError("/jobs/a", new Error("s3cret")), "JobFailed (JOB_FAILED), caused by Error"],
  [
    new TypeError("s3cret", { cause: Object.assign(new Error("s3cret"), { code: "ECONNREFUSED" }) }),
    "TypeError, caused by Error (ECONNREFUSED)",
  ],
  [
    new JobFailed("the dump failed", { cause: new RangeError("s3cret") }),
    "the dump failed, caused by RangeError",
  ],
])("stores only names, codes and the reason that the application gave: case %#", (error, stored) => {
  expect(storedReason(error)).toBe(stored);
});

it("returns bounded and well-formed text for any value", () => {
  expect(thrownText(`${"x".repeat(999)}😀`)).toBe(`${"x".repeat(999)}\ufffd`);
  expect(thrownText(Object.create(null))).toMatch(/cannot be converted/);
});

it("gives the causes of an error, and the message of a plain object", () => {
  const cause = new AggregateError([new Error("connect ECONNREFUSED")]);
  expect(thrownText(new TypeError("fetch failed", { cause }))).toBe(
    "TypeError: fetch failed, caused by AggregateError, caused by Error: connect ECONNREFUSED",
  );
  expect(thrownText({ message: "no rows" })).toBe("no rows");
  const circular = new Error("a");
  circular.cause = circular;
  expect(thrownText(circular).split("caused by")).toHaveLength(4);
});
