import { expect, it } from "vitest";
import { addressOf, routeOf } from "./route.ts";

it.each(["", "/a/b c", "/etcd:x", "/100%/#?", "etcd:foo", "etcd:/app/", "etcd:%00/a"])(
  "round-trips the key %j through its URL",
  (rest) => expect(routeOf(addressOf("keys", rest))).toEqual({ page: "keys", rest }),
);

it("falls back to the page when the rest of a URL is malformed", () => {
  expect(routeOf("#/keys/%")).toEqual({ page: "keys", rest: "" });
  expect(routeOf("#/nothing")).toEqual({ page: "cluster", rest: "" });
});

it("ignores a trailing slash after a directory, a tab or a page", () => {
  expect(routeOf("#/keys/app/?revision=7")).toEqual({ page: "keys", rest: "/app", revision: 7 });
  expect(routeOf("#/coordination/services/").rest).toBe("/services");
  expect(routeOf("#/keys/").rest).toBe("");
});
