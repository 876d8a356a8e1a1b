import { describe, expect, it } from "vitest";
import { CalmCheck, calmLatencyMs } from "./calm.ts";
import { HandMadeNode, violationOf } from "./hand-made-run.test-support.ts";

const conditions = { latencyMs: 1, jitterMs: 1, turnDelayMs: 0, syncMs: 2, appendsAtOnce: 8 };
const atMostMs = calmLatencyMs(conditions);
const call = { f: "put", path: "/a", value: "v1", fence: undefined } as const;

function begun(catchesUp = true): CalmCheck {
  const calm = new CalmCheck(conditions);
  calm.begins({ members: new Set([1, 2, 3]), reaches: (client) => client !== "lost", catchesUp });
  return calm;
}

function node(
  id: number,
  fields: Partial<Pick<HandMadeNode, "role" | "term" | "appliedIndex">> = {},
): HandMadeNode {
  return Object.assign(new HandMadeNode(id, [1, 2, 3]), fields);
}

/** Records a put with the given duration and error code. */
function put(calm: CalmCheck, tookMs: number, code?: string, client = "c1"): void {
  const at = { client, operation: 1 };
  calm.event({ ...at, kind: "invoked", call, trueMs: 100 });
  const trueMs = 100 + tookMs;
  if (code !== undefined) calm.event({ ...at, kind: "failed", code, trueMs });
  else
    calm.event({ ...at, kind: "returned", answer: { f: "put", revision: 1, previous: undefined }, trueMs });
}

describe("CALM, during a fault-free period", () => {
  it("reports a campaign or leader change during a fault-free period", () => {
    const calm = begun();
    expect(violationOf(() => calm.stepped(node(1, { role: "leader", term: 3 })))).toBeUndefined();
    expect(violationOf(() => calm.stepped(node(2, { role: "follower", term: 3 })))).toBeUndefined();
    expect(violationOf(() => calm.stepped(node(1, { role: "leader", term: 3 })))).toBeUndefined();
    expect(violationOf(() => calm.stepped(node(2, { role: "preCandidate", term: 3 })))).toBe("CALM");
    expect(violationOf(() => calm.stepped(node(2, { role: "leader", term: 4 })))).toBe("CALM");
    // Non-members are not checked.
    expect(violationOf(() => calm.stepped(node(4, { role: "preCandidate", term: 3 })))).toBeUndefined();
  });

  it("requires every operation to succeed or be legitimately rejected within the latency bound", () => {
    expect(violationOf(() => put(begun(), atMostMs))).toBeUndefined();
    expect(violationOf(() => put(begun(), 10, "SPACE_EXCEEDED"))).toBeUndefined();
    expect(violationOf(() => put(begun(), atMostMs + 1))).toBe("CALM");
    expect(violationOf(() => put(begun(), 10, "NO_QUORUM"))).toBe("CALM");
    expect(violationOf(() => put(begun(), 10, "NO_QUORUM", "lost"))).toBeUndefined();
  });

  it("reports an operation that is still pending after the latency bound", () => {
    const calm = begun();
    calm.event({ client: "c1", operation: 1, kind: "invoked", call, trueMs: 100 });
    expect(violationOf(() => calm.poll([], 0, 100 + atMostMs))).toBeUndefined();
    expect(violationOf(() => calm.poll([], 0, 101 + atMostMs))).toBe("CALM");
    expect(violationOf(() => calm.ends(101 + atMostMs))).toBe("CALM");
  });

  it("doubles the latency bound for an append, which is a read followed by a put", () => {
    for (const [tookMs, expected] of [
      [2 * atMostMs, undefined],
      [2 * atMostMs + 1, "CALM"],
    ] as const) {
      const calm = begun();
      const appended = { f: "append", path: "/s/a", tag: "v1;" } as const;
      calm.event({ client: "c1", operation: 1, kind: "invoked", call: appended, trueMs: 100 });
      expect(violationOf(() => calm.poll([], 0, 100 + tookMs))).toBe(expected);
    }
  });

  it("reports a lagging member that could catch up from the log", () => {
    const lagging = [node(1, { appliedIndex: 9 }), node(2, { appliedIndex: 4 })];
    for (const [catchesUp, expected] of [
      [true, "CALM"],
      [false, undefined],
    ] as const) {
      const calm = begun(catchesUp);
      expect(violationOf(() => calm.poll(lagging, 5, 100))).toBeUndefined();
      expect(violationOf(() => calm.poll(lagging, 9, 99 + atMostMs))).toBeUndefined();
      expect(violationOf(() => calm.poll(lagging, 9, 100 + atMostMs))).toBe(expected);
    }
  });

  it("does not check latency or leader stability outside a fault-free period", () => {
    const calm = new CalmCheck(conditions);
    expect(violationOf(() => put(calm, atMostMs + 1, "NO_QUORUM"))).toBeUndefined();
    const over = begun();
    over.ends(100);
    expect(violationOf(() => put(over, atMostMs + 1, "NO_QUORUM"))).toBeUndefined();
    expect(violationOf(() => over.stepped(node(2, { role: "candidate", term: 3 })))).toBeUndefined();
  });
});
