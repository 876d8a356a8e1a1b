import { expect, it } from "vitest";
import { Process } from "./process.ts";
import { Random } from "./random.ts";
import { World } from "./world.ts";

it("events delayed by the disk run before later events, even across a pause", () => {
  const world = new World();
  const process = new Process("n1", new Random(1), 0, (error) => {
    throw error;
  });
  const done: string[] = [];
  world.at(1, process, "writes", () => {
    done.push("writes");
    world.block(process, 99);
  });
  world.at(2, process, "first", () => done.push("first"));
  world.at(50, undefined, "pause", () => world.pause(process));
  world.at(60, process, "second", () => done.push("second"));
  world.at(70, undefined, "resume", () => world.resume(process));
  world.at(80, process, "third", () => done.push("third"));
  world.run(99, () => false);
  expect(done).toEqual(["writes"]);
  world.run(200, () => false);
  expect(done).toEqual(["writes", "first", "second", "third"]);
});

it("a process resumes when a disk stall ends early, and the next write blocks only for its own latency", () => {
  const world = new World();
  const process = new Process("n1", new Random(1), 0, (error) => {
    throw error;
  });
  const done: [text: string, atMs: number][] = [];
  const note = (text: string) => (): void => void done.push([text, world.nowMs]);
  world.at(1, process, "writes", () => world.block(process, 36_000));
  world.at(2, process, "first", note("first"));
  world.at(50, undefined, "the disk answers", () => world.unblock(process));
  world.at(60, process, "writes", () => world.block(process, 10));
  world.at(61, process, "second", note("second"));
  world.run(100, () => false);
  expect(done).toEqual([
    ["first", 50],
    ["second", 70],
  ]);
});

it("a disk stall that ends during a pause keeps the event order, and does not delay the next write", () => {
  const world = new World();
  const process = new Process("n1", new Random(1), 0, (error) => {
    throw error;
  });
  const done: [text: string, atMs: number][] = [];
  const note = (text: string) => (): void => void done.push([text, world.nowMs]);
  world.at(1, process, "writes", () => world.block(process, 36_000));
  world.at(2, process, "first", note("first"));
  world.at(10, undefined, "pause", () => world.pause(process));
  world.at(20, undefined, "the disk answers", () => world.unblock(process));
  world.at(30, undefined, "resume", () => world.resume(process));
  world.at(40, process, "writes", () => world.block(process, 10));
  world.at(41, process, "second", note("second"));
  world.at(60, process, "third", note("third"));
  world.run(100, () => false);
  expect(done).toEqual([
    ["first", 30],
    ["second", 50],
    ["third", 60],
  ]);
});
