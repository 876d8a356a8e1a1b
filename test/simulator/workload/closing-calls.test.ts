import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { QuorateError, SpaceExceeded, Unavailable } from "#sdk";
import type { ClientEvent } from "../observation.ts";
import { setCurrentWorld, World } from "../world/world.ts";
import { ClosingCalls, type ClosingClient } from "./closing-calls.ts";

describe("the final liveness calls to a member", () => {
  beforeEach(() => setCurrentWorld(new World()));
  afterEach(() => setCurrentWorld(undefined));

  /** A fake client for which every request succeeds. */
  const serving: ClosingClient = {
    sessionId: 1,
    sessionSignal: new AbortController().signal,
    put: async (path) => ({ revision: 1, path, previous: undefined }),
    get: async () => undefined,
    lease: async (ttlMs) => ({ id: 2, ttlMs, revoke: async () => undefined }),
    close: async () => undefined,
  };

  async function missing(client: Partial<ClosingClient> | QuorateError, isBounded = true): Promise<string[]> {
    const told: ClientEvent[] = [];
    const ids = { operation: 0, watch: 0, attempt: 0, value: 0 };
    const calls = new ClosingCalls(
      ids,
      (event) => told.push(event),
      isBounded,
      async () => {
        if (client instanceof QuorateError) throw client;
        return { ...serving, ...client };
      },
    );
    await calls.make("n1", "n1:7400");
    return calls.missing;
  }

  it("reports nothing missing when every final liveness call succeeds", async () => {
    expect(await missing({})).toEqual([]);
  });

  it.each([
    ["session", new Unavailable("down")],
    ["put /r/a", { put: () => Promise.reject(new Unavailable("down")) }],
    ["get", { get: () => Promise.reject(new Unavailable("down")) }],
    ["lease", { lease: () => Promise.reject(new Unavailable("down")) }],
  ] as const)("reports the final liveness call that fails: %s", async (step, client) => {
    expect(await missing(client)).toEqual([`n1 does not serve a fresh client: ${step} UNAVAILABLE`]);
  });

  it("accepts an out-of-space error when the store has a size limit", async () => {
    expect(await missing({ put: () => Promise.reject(new SpaceExceeded("full")) })).toEqual([]);
  });

  it("the end-of-run check treats SPACE_EXCEEDED as a failure if the store has no size limit", async () => {
    const client = { put: () => Promise.reject(new SpaceExceeded("full")) };
    expect(await missing(client, false)).toEqual([
      "n1 does not serve a fresh client: put /r/a SPACE_EXCEEDED",
    ]);
  });
});
