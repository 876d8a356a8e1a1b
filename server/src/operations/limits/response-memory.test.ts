import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { ResponseMemory } from "./response-memory.ts";

const QUARTER = bounds.largeResponsesBytesMax / 4;

function newMemory() {
  const memory = new ResponseMemory();
  const granted: string[] = [];
  const reserve = (owner: object, name: string, bytes = QUARTER) =>
    memory.reserve(owner, bytes, () => granted.push(name));
  return { granted, reserve, anna: {}, bob: {} };
}

it("makes a user's requests wait in order, and leaves memory for other users", async () => {
  const { granted, reserve, anna, bob } = newMemory();
  const first = reserve(anna, "first");
  for (const name of ["second", "third"]) reserve(anna, name);
  reserve(anna, "small", 1);
  const bobs = reserve(bob, "bob's");
  await nextTurn();
  expect(granted.splice(0)).toEqual(["first", "second", "bob's"]);
  first.release();
  bobs.release();
  await nextTurn();
  expect(granted).toEqual(["third"]);
});

it("unused reserved memory goes to the next waiter, and cancelled waiters are skipped", async () => {
  const { granted, reserve, anna } = newMemory();
  const whole = reserve(anna, "whole", 8 * QUARTER);
  const gone = reserve(anna, "gone");
  reserve(anna, "next");
  await nextTurn();
  expect(granted.splice(0)).toEqual(["whole"]);
  gone.release();
  whole.resize(1);
  await nextTurn();
  expect(granted).toEqual(["next"]);
});
