import { expect, it } from "vitest";
import { thrownText } from "./thrown-text.js";

it("hides the passwords of URLs", () => {
  const error = new Error("Command failed: pg_dump postgres://shop:s3@cret@db:5432/shop redis://:pw@cache");
  expect(thrownText(error)).toBe(
    "Error: Command failed: pg_dump postgres://shop:***@db:5432/shop redis://:***@cache",
  );
  expect(thrownText("http://db:5432/users/ann@example.com")).toBe("http://db:5432/users/ann@example.com");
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
