import { describe, expect, it } from "vitest";
import { HistoryChanged, Unauthenticated } from "../errors/quorate-error.js";
import { breakerOptions } from "./circuit-breaker.js";
import { EndpointPool } from "./endpoint-pool.js";
import { HistoryBinding } from "./history-binding.js";
import { NodeSearch, type Order } from "./node-search.js";

const backoff = { baseMs: 10, maxMs: 1_000 };
const changed = new HistoryChanged("another cluster");

/** A pool whose breakers open on the second failure, for the maximum backoff. */
function poolOf(...endpoints: string[]): EndpointPool {
  return new EndpointPool(
    endpoints,
    { failuresMax: 2, open: { baseMs: 60_000, maxMs: 60_000 } },
    () => 0,
    true,
    new HistoryBinding("a".repeat(16)),
  );
}

/** Runs `rounds` search rounds, and returns the endpoints tried in each and the pauses between them. */
async function asked(
  search: NodeSearch,
  rounds: number,
  {
    order = {},
    tryEndpoint = async () => undefined,
  }: { order?: Order; tryEndpoint?: (endpoint: string, round: number) => Promise<"found" | undefined> } = {},
): Promise<{ found: string; endpoints: string[][]; pausesMs: number[] }> {
  const endpoints: string[][] = [];
  const pausesMs: number[] = [];
  const found = await search.find<"found" | "over">({
    ended: () => (pausesMs.length === rounds ? "over" : undefined),
    order: () => {
      endpoints.push([]);
      return order;
    },
    tryRound: async (round) => {
      for (const endpoint of round) {
        endpoints.at(-1)?.push(endpoint);
        if (await tryEndpoint(endpoint, pausesMs.length)) return "found";
      }
      return undefined;
    },
    pause: async (ms) => void pausesMs.push(ms),
  });
  return { found, endpoints, pausesMs };
}

describe("a search for a node", () => {
  it("tries each endpoint once per round, preferred first and avoided last, until one succeeds", async () => {
    const search = new NodeSearch(poolOf("a", "b", "c"), backoff);
    const order = { preferred: "c", isAvoided: (endpoint: string) => endpoint === "a" };
    const { found, endpoints } = await asked(search, 9, {
      order,
      tryEndpoint: async (endpoint, round) => (round === 2 && endpoint === "b" ? "found" : undefined),
    });
    expect(found).toBe("found");
    expect(endpoints).toEqual([
      ["c", "b", "a"],
      ["c", "b", "a"],
      ["c", "b"],
    ]);
  });

  it("waits for an open circuit breaker, except in an urgent search", async () => {
    const pool = poolOf("a");
    const fail = async (endpoint: string): Promise<undefined> => {
      pool.failed(endpoint, performance.now());
    };
    const patient = await asked(new NodeSearch(pool, backoff), 3, { tryEndpoint: fail });
    expect(patient.endpoints).toEqual([["a"], ["a"], []]);
    expect(patient.pausesMs[0]).toBeLessThanOrEqual(10);
    expect(patient.pausesMs[1]).toBeGreaterThan(20_000);
    const urgent = await asked(new NodeSearch(pool, backoff), 2, {
      order: { every: true },
      tryEndpoint: fail,
    });
    expect(urgent.endpoints).toEqual([["a"], ["a"]]);
    expect(Math.max(...urgent.pausesMs)).toBeLessThanOrEqual(20);
  });

  it("tries nodes with another history ID last, detects when all have one, and resets after a success", async () => {
    const pool = poolOf("a", "b", "c");
    const search = new NodeSearch(pool, backoff);
    expect(search.isRefusedEverywhere("a", changed)).toBe(false);
    expect(search.isRefusedEverywhere("b", changed)).toBe(false);
    expect((await asked(search, 1)).endpoints[0]?.[0]).toBe("c");
    expect(search.isRefusedEverywhere("c", new Unauthenticated("no token"))).toBe(false);
    expect(search.isRefusedEverywhere("c", changed)).toBe(true);
    pool.learn("d:1");
    expect(search.isRefusedEverywhere("c", changed)).toBe(false);
    search.served();
    expect(search.isRefusedEverywhere("d:1", changed)).toBe(false);
  });

  it("treats an authentication error as final only if all nodes return it, or the client has no cluster yet", () => {
    const denied = new Unauthenticated("unknown token");
    const bound = new NodeSearch(poolOf("a", "b"), backoff);
    expect(["a", "a", "b"].map((endpoint) => bound.isRefusedEverywhere(endpoint, denied))).toEqual([
      false,
      false,
      true,
    ]);
    const unbound = new NodeSearch(new EndpointPool(["a", "b"], breakerOptions, () => 0), backoff);
    expect(unbound.isRefusedEverywhere("a", denied)).toBe(true);
  });

  it("tries only the given endpoint when restricted to one", async () => {
    const search = new NodeSearch(poolOf("a", "b"), backoff, "b");
    expect((await asked(search, 2)).endpoints).toEqual([["b"], ["b"]]);
    expect([1, 2, 3].map(() => search.isRefusedEverywhere("b", changed))).toEqual([false, false, true]);
  });
});
