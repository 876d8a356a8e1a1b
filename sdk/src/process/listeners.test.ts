import { expect, it } from "vitest";
import { Listeners } from "./listeners.ts";

it("calls the remaining listeners in order, however often the others are removed", () => {
  const listeners = new Listeners<string>();
  const calls: string[] = [];
  const removers = [0, 1, 2, 3, 4].map((i) => listeners.add((event) => calls.push(`${event}${i}`)));
  for (const i of [2, 0, 4, 2, 4]) removers[i]();
  listeners.notify("a");
  listeners.notify("b");
  expect(calls).toEqual(["a1", "a3", "b1", "b3"]);
  expect(listeners.isEmpty).toBe(false);
  for (const remove of removers) remove();
  expect(listeners.isEmpty).toBe(true);
});

it("skips the listeners that are added or removed during a notification", () => {
  const listeners = new Listeners();
  const calls: string[] = [];
  const removeFirst = listeners.add(() => {
    removeFirst();
    removeSecond();
    listeners.add(() => calls.push("added"));
  });
  const removeSecond = listeners.add(() => calls.push("second"));
  listeners.add(() => calls.push("third"));
  listeners.notify();
  expect(calls).toEqual(["third"]);
});
