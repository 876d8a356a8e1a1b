import { expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { ReadPace } from "./read-pace.ts";
import { type SubtreeStat, statSubtree } from "./subtree-walk.ts";

function filled(count: number): TestMachine {
  const t = new TestMachine();
  for (let n = 0; n < count; n += 1) t.run(put(`/a/${String(n).padStart(5, "0")}`, "xy"));
  return t;
}

function walk(t: TestMachine, between: (pause: number) => void): unknown {
  let answer: unknown;
  const pauses: (() => void)[] = [];
  statSubtree(
    () => t.machine,
    "/a",
    (outcome) => {
      answer = outcome;
    },
    { run: (part) => part(), runLater: (part) => void pauses.push(part) },
  );
  for (let next = pauses.shift(), count = 1; next !== undefined; next = pauses.shift(), count += 1) {
    between(count);
    next();
  }
  return answer;
}

it("counts a subtree in steps, at one revision despite concurrent writes", () => {
  const count = 2 * operationBounds.statKeysMax + 10;
  const t = filled(count);
  const { revision } = t.machine;
  let pauses = 0;
  const stat = walk(t, (pause) => {
    pauses = pause;
    t.run(put(`/a/new${pause}`));
    t.run(del("/a", { subtree: true }));
    t.run(put("/a/00001", "a longer value"));
  });
  expect(pauses).toBe(2);
  expect(stat).toEqual({ kind: "subtree", revision, keys: count, bytes: count * 10 } satisfies SubtreeStat);
});

it("a subtree count restarts after a compaction, a limited number of times", () => {
  const t = filled(operationBounds.statKeysMax + 1);
  const overtake = (): void => {
    t.run(put("/other"));
    t.run({ kind: "compact", revision: t.machine.revision });
  };
  const stat = walk(t, (pause) => {
    if (pause > 2) return;
    t.run(put(`/a/new${pause}`, "xy"));
    overtake();
  });
  const { revision } = t.machine;
  const keys = operationBounds.statKeysMax + 3;
  expect(stat).toEqual({ kind: "subtree", revision, keys, bytes: keys * 10 - 2 } satisfies SubtreeStat);
  let pauses = 0;
  const overtaken = walk(t, (pause) => {
    pauses = pause;
    overtake();
  });
  expect(overtaken).toMatchObject({ code: "COMPACTED" });
  expect(pauses).toBe(operationBounds.statAttemptsMax);
});

it("a subtree count uses the quota's counters if there is a quota", () => {
  const t = filled(operationBounds.statKeysMax + 1);
  t.run({ kind: "quota", key: "/a", keysMax: 1_000_000, bytesMax: 0 });
  const stat = walk(t, () => expect.unreachable("nothing to walk"));
  expect(stat).toMatchObject({
    keys: operationBounds.statKeysMax + 1,
    bytes: (operationBounds.statKeysMax + 1) * 10,
  });
});

it("concurrent subtree counts yield to the event loop", async () => {
  const { machine } = filled(1);
  const pace = new ReadPace();
  const COUNTS = 10;
  let [parts, counted] = [0, 0];
  const measure = machine.measure.bind(machine);
  vi.spyOn(machine, "measure").mockImplementation((...part) => {
    parts += 1;
    return measure(...part);
  });
  // Each step uses half of one iteration's read budget.
  vi.spyOn(performance, "now").mockImplementation(() => (parts * bounds.readsTurnMs) / 2);
  try {
    for (let i = 0; i < COUNTS; i += 1) {
      statSubtree(
        () => machine,
        "/a",
        () => (counted += 1),
        pace,
      );
    }
    expect(parts).toBe(2);
    while (counted < COUNTS) await new Promise((resolve) => setImmediate(resolve));
  } finally {
    vi.restoreAllMocks();
  }
});
