import { expect, it } from "vitest";
import { parseEndpointLists } from "./endpoint-list.ts";

const parse = (...lists: string[]) => parseEndpointLists(lists, 7400, (problem) => new Error(problem));

it("keeps the order of endpoints, and drops duplicates", () => {
  expect(parse("b:2, a:1,", "b:2;[::1]:3")).toEqual(["b:2", "a:1", "[::1]:3"]);
});

it.each([
  ["host", "host:7400"],
  ["http://host", "host:7400"],
  ["http://host:9/", "host:9"],
  ["https://host:9", "host:9"],
  ["dns:///host:9", "host:9"],
  ["dns:9", "dns:9"],
  ["::1", "[::1]:7400"],
  ["[fe80::1%eth0]", "[fe80::1%eth0]:7400"],
])("reads %s as %s", (text, endpoint) => {
  expect(parse(text)).toEqual([endpoint]);
});

it("does not guess whether the end of an IPv6 address is a port", () => {
  expect(() => parse("fd00::1:7401")).toThrow("can mean [fd00::1]:7401 or [fd00::1:7401]:7400");
});
