import { expect, it } from "vitest";
import { pathOfPlace, placeOfPath } from "./rule-paths.ts";

it.each([
  ["prefix:", "\x01\x01", ""],
  ["prefix:/app", "/app", "/apq"],
  ["prefix:a,b", "a,b", "a,c"],
  ["prefix:a%ff", "a\xff", "b"],
  ["prefix:%ff", "\xff", ""],
  ["prefix:%01", "\x01\x02", "\x02"],
  ["range:a,m", "a", "m"],
  ["range:a%2c,", "a,", ""],
  ["range:%00,%25", "\x01\x01", "%"],
])("the rule path %s round-trips", (path, key, end) => {
  expect(placeOfPath(path, false)).toEqual({ key, end, recursive: false });
  expect(pathOfPlace({ key, end, recursive: false })).toBe(path);
});

it.each(["range:a", "range:a,b,c", "range:m,a", "range:a,a", "prefix:%", "prefix:ü"])(
  "rejects the rule path %s",
  (path) => {
    expect(() => placeOfPath(path, false)).toThrow(path);
  },
);
