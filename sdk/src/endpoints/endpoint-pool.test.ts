import { describe, expect, it } from "vitest";
import { backoffMs } from "../process/backoff.ts";
import { EndpointPool, parseEndpoints } from "./endpoint-pool.ts";

describe("endpoints", () => {
  it("parses endpoints from arrays and comma-separated strings, and removes duplicates", () => {
    expect(parseEndpoints(" a:1, b:2,a:1 ")).toEqual(["a:1", "b:2"]);
    expect(parseEndpoints(["[::1]:7400", "b:2,c:3"])).toEqual(["[::1]:7400", "b:2", "c:3"]);
  });

  it.each(["", "host:0", "host:70000", "ftp://host:1", "host:x"])("rejects the endpoints %j", (text) => {
    expect(() => parseEndpoints(text)).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
  });
});

it.each([
  ["q1:7400,q2:7400", false],
  ["q1:7400,localhost:7410", true],
  ["own-name:7400", true],
])("a client that was given %s uses an advertised loopback endpoint: %s", (given, isUsed) => {
  const pool = new EndpointPool(parseEndpoints(given), Math.random);
  pool.learnMembers(["127.0.0.1:7420", "q4:7400"]);
  expect([pool.endpoints.includes("127.0.0.1:7420"), pool.endpoints.includes("q4:7400")]).toEqual([
    isUsed,
    true,
  ]);
});

describe("an endpoint pool", () => {
  const rotated = (pool: EndpointPool): string[][] => [
    pool.candidates(0),
    pool.candidates(0),
    pool.candidates(0),
  ];

  it("takes an endpoint for one node only if exactly one member advertises it", () => {
    const pool = new EndpointPool(["left:1", "right:1", "a:1"], () => 0);
    expect(pool.isOneNode("a:1")).toBe(false);
    pool.learnMembers(["a:1", "right:1", "right:1"]);
    expect(pool.endpoints.map((each) => pool.isOneNode(each))).toEqual([false, false, true]);
  });

  it("rotates the first endpoint of each round", () => {
    const pool = new EndpointPool(["a:1", "b:1", "c:1"], () => 0);
    expect(rotated(pool).map((round) => round[0])).toEqual(["a:1", "b:1", "c:1"]);
  });

  it("spreads the clients of one node over all others, although they list the endpoints alike", () => {
    let state = 1;
    const random = () => {
      state = (state * 48_271) % 2_147_483_647;
      return state / 2_147_483_647;
    };
    const pools = Array.from({ length: 200 }, () => new EndpointPool(["a:1", "b:1", "c:1", "d:1"], random));
    const poolsOnFirstNode = pools.filter((pool) => pool.candidates(0)[0] === "a:1");
    expect(new Set(poolsOnFirstNode.map((pool) => pool.candidates(0)[0]))).toEqual(
      new Set(["b:1", "c:1", "d:1"]),
    );
  });

  it("puts the preferred endpoint first and the avoided one last", () => {
    const pool = new EndpointPool(["a:1", "b:1", "c:1"], () => 0);
    expect(pool.candidates(0, { preferred: "c:1", isAvoided: (endpoint) => endpoint === "a:1" })).toEqual([
      "c:1",
      "b:1",
      "a:1",
    ]);
  });

  it("tries a suspected endpoint last, even if it is preferred, until it responds again", () => {
    const pool = new EndpointPool(["a:1", "b:1"], () => 0);
    pool.suspect("a:1", 0);
    expect(pool.candidates(0, { preferred: "a:1" })).toEqual(["b:1", "a:1"]);
    pool.succeeded("a:1");
    expect(pool.candidates(0, { preferred: "a:1" })).toEqual(["a:1", "b:1"]);
  });
});

describe("the members that a server lists", () => {
  it("learns members' endpoints and drops those of removed members, but keeps configured endpoints", () => {
    const pool = new EndpointPool(["a:1", "b:1"], () => 0);
    pool.learnMembers(["b:1", "c:1"]);
    expect(pool.endpoints).toEqual(["a:1", "b:1", "c:1"]);
    pool.learnMembers(["d:1"]);
    expect(pool.endpoints).toEqual(["a:1", "b:1", "d:1"]);
    pool.learnMembers([]);
    expect(pool.endpoints).toEqual(["a:1", "b:1", "d:1"]);
  });
});

describe("backoff", () => {
  it("the backoff ceiling doubles up to its maximum", () => {
    const bounds = { baseMs: 10, maxMs: 50 };
    expect([0, 1, 2, 3, 100].map((attempt) => backoffMs(attempt, bounds, () => 1))).toEqual([
      10, 20, 40, 50, 50,
    ]);
    expect(backoffMs(5, bounds, () => 0)).toBe(0);
  });
});
