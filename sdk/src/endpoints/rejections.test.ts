import { expect, it, vi } from "vitest";
import { HistoryChanged, type QuorateError, Unauthenticated } from "../errors/quorate-error.ts";
import { Rejections } from "./rejections.ts";

const changed = new HistoryChanged("another cluster");
const denied = new Unauthenticated("unknown token");

function among(endpoints: string[], { id = "a".repeat(16), isLasting = false, redials = true } = {}) {
  const rejections = new Rejections(
    {
      endpoints,
      given: endpoints,
      history: { id },
      get connectedAtMs() {
        return redials ? performance.now() : 0;
      },
    },
    () => isLasting,
  );
  const isFinal = (endpoint: string, error: QuorateError): boolean => {
    rejections.add(endpoint, error);
    return rejections.isFinal(error);
  };
  return { rejections, isFinal };
}

it("sorts nodes with another history ID last, detects when all have one, and resets after a success", () => {
  const endpoints = ["a", "b", "c"];
  const { rejections, isFinal } = among(endpoints);
  expect([isFinal("a", changed), isFinal("b", changed)]).toEqual([false, false]);
  expect(rejections.sorted([...endpoints])[0]).toBe("c");
  expect([isFinal("c", denied), isFinal("c", changed)]).toEqual([false, true]);
  endpoints.push("d");
  expect(isFinal("c", changed)).toBe(false);
  rejections.clear();
  expect(isFinal("d", changed)).toBe(false);
});

it("treats an authentication error as final only if all nodes return it, or the client has no cluster yet", () => {
  const { isFinal } = among(["a", "b"]);
  expect(["a", "a", "b"].map((endpoint) => isFinal(endpoint, denied))).toEqual([false, false, true]);
  expect(among(["a", "b"], { id: "" }).isFinal("a", denied)).toBe(true);
});

it("fails a call after three responses with another history ID from its only address", () => {
  const { isFinal } = among(["a"]);
  expect([1, 2, 3].map(() => isFinal("a", changed))).toEqual([false, false, true]);
});

it.each([changed, denied])(
  "ends a watch or a session only if $code persists at its only address",
  (error) => {
    const { isFinal } = among(["a"], { isLasting: true });
    const now = vi.spyOn(performance, "now");
    const verdicts = [0, 10, 20, 1_900, 2_000].map((ms) => now.mockReturnValue(ms) && isFinal("a", error));
    expect(verdicts).toEqual([false, false, false, false, true]);
  },
);

it("does not end a session because one old connection keeps leading to another cluster", () => {
  const { isFinal } = among(["a"], { isLasting: true, redials: false });
  const now = vi.spyOn(performance, "now");
  expect([0, 10, 20, 5_000].map((ms) => now.mockReturnValue(ms) && isFinal("a", changed))).not.toContain(
    true,
  );
});

it("asks an endpoint with another history ID again only after all endpoints have been tried", () => {
  const endpoints = ["a:1", "b:1", "c:1"];
  const { rejections } = among(endpoints);
  rejections.add("a:1", changed);
  rejections.add("b:1", denied);
  expect(rejections.withoutRepeats(endpoints)).toEqual(["b:1", "c:1"]);
  rejections.add("c:1", denied);
  expect(rejections.withoutRepeats(endpoints)).toEqual(endpoints);
});
