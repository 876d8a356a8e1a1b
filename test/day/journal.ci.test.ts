import { beforeEach, expect, it } from "vitest";
import { Journal } from "./journal.ts";

let journal: Journal;
beforeEach(() => {
  journal = new Journal(
    new Map([
      ["lock", ["a", "b"]],
      ["queue", ["anybody"]],
    ]),
  );
});

it("the journal lists recipes that have not succeeded since the last fault", () => {
  journal.note({ recipe: "lock", part: "a" });
  journal.note({ recipe: "queue", part: "anybody" });
  expect(journal.missing).toEqual(["lock (b)"]);
  expect(journal.times.get("lock")).toBeUndefined();
  journal.note({ recipe: "lock", part: "b" });
  expect(journal.missing).toEqual([]);
  expect(journal.times.get("lock")).toBeGreaterThanOrEqual(0);
  journal.faultEnded();
  expect(journal.missing).toEqual(["lock (a)", "lock (b)", "queue (anybody)"]);
});

it("the soak test's journal reports an effect that occurs twice without a restore in between", () => {
  journal.note({ recipe: "lock", part: "a", once: "order 1" });
  journal.note({ recipe: "queue", part: "anybody", once: "order 1" });
  journal.historyEnded();
  journal.note({ recipe: "lock", part: "a", once: "order 1" });
  expect(journal.findings).toEqual([]);
  journal.note({ recipe: "lock", part: "b", once: "order 1" });
  expect(journal.findings).toEqual(["happened twice: lock: order 1"]);
});

it("the soak test's journal tracks accepted work until it completes, even if completion is reported first", () => {
  journal.note({ recipe: "queue", part: "anybody", kept: "early" });
  journal.note({ recipe: "lock", part: "a", promised: "early" });
  journal.note({ recipe: "lock", part: "a", promised: "late" });
  journal.faultEnded();
  for (const part of ["a", "b"]) journal.note({ recipe: "lock", part, promised: `new, by ${part}` });
  journal.note({ recipe: "queue", part: "anybody" });
  expect(journal.missing).toEqual(["a message late"]);
  journal.note({ recipe: "queue", part: "anybody", kept: "late" });
  expect(journal.missing).toEqual([]);
});
