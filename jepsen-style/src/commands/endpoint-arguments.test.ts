import { expect, test } from "vitest";
import { endpointsOf } from "./endpoint-arguments.ts";

test("--endpoints are those of the chosen API, and a mixed run needs both", () => {
  expect(endpointsOf("mixed", undefined, undefined)).toBeUndefined();
  expect(endpointsOf("native", "a:1,b:1", undefined)).toEqual({ native: ["a:1", "b:1"], etcd: [] });
  expect(endpointsOf("etcd", "http://a:2,[::1]:2", undefined)).toEqual({
    native: [],
    etcd: ["a:2", "[::1]:2"],
  });
  expect(endpointsOf("mixed", "a:1", "a:2")).toEqual({ native: ["a:1"], etcd: ["a:2"] });
});

test("endpoints that do not fit the API are an input error", () => {
  expect(() => endpointsOf("mixed", "a:1", undefined)).toThrow("needs one for each node");
  expect(() => endpointsOf("mixed", "a:1,b:1", "a:2")).toThrow("needs one for each node");
  expect(() => endpointsOf("etcd", "a:1", "a:2")).toThrow("requires --api mixed and --endpoints");
  for (const invalid of ["", "a:99999", "a:1/v3"]) {
    expect(() => endpointsOf("etcd", invalid, undefined)).toThrow("--endpoints: expected host:port");
  }
});
