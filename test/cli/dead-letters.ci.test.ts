import { afterAll, beforeAll, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

let cluster: LocalCluster;
let quorate: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  quorate = await cluster.connect();
});
afterAll(async () => {
  await quorate?.close();
  await cluster?.[Symbol.asyncDispose]();
});

const run = (...args) => cli(["queue", ...args], cluster);

/** Makes a dead letter of each message. */
async function failed(path, messages) {
  const queue = quorate.queue(path, { attemptsMax: 1 });
  for (const message of messages) {
    await queue.send(message, { priority: 3 });
    await (await queue.receive()).retry({ reason: `no ${message}` });
  }
  return queue;
}

it("lists dead letters with their reasons, and doctor warns until they are gone", async () => {
  await failed("/listed", ["ann", "b\nen", "eva"]);
  const { letters, more } = JSON.parse((await run("dead", "/listed", "--limit", "2", "-o", "json")).stdout);
  expect([letters, more]).toMatchObject([
    [{ value: "ann", reason: "no ann", priority: 3 }, { value: "b\nen" }],
    true,
  ]);
  expect((await run("dead", "/listed")).stdout.trim().split("\n")).toHaveLength(4);
  expect(await cli(["doctor"], cluster)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("the queue /listed has 3 dead letters"),
  });
  expect(await run("discard", "/listed")).toMatchObject({ code: 2 });
  expect(await run("discard", "/listed", "--all")).toMatchObject({
    code: 0,
    stdout: "discarded 3 messages\n",
  });
  expect((await cli(["doctor"], cluster)).stdout).not.toContain("dead letter");
  expect((await quorate.stat("/listed")).keys).toBe(0);
});

it("redrives and discards single letters, by name or by key", async () => {
  const queue = await failed("/single", ["ann", "ben", "eva"]);
  const [ann, ben, eva] = (await queue.deadLetters()).letters.map(({ path }) => path);
  expect(await run("redrive", "/single", ben.split("/").at(-1))).toMatchObject({ code: 0 });
  expect(await run("discard", "/single", ann)).toMatchObject({ code: 0 });
  expect(await run("discard", "/single", ann)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("1 letter"),
  });
  expect((await queue.deadLetters()).letters).toMatchObject([{ path: eva }]);
  await using message = await queue.receive();
  expect([message.text(), message.priority]).toEqual(["ben", 3]);
  await queue.discard("all");
});

it("skips the reasons of letters whose keys were deleted", async () => {
  const queue = await failed("/deleted", ["ann", "ben", "eva"]);
  const [ann, ben] = (await queue.deadLetters()).letters;
  await Promise.all([quorate.delete(ann.path), quorate.delete(ben.path)]);
  const page = await queue.deadLetters({ limit: 1 });
  expect(page).toMatchObject({ letters: [{ reason: "no eva" }], more: false });
  expect((await cli(["doctor"], cluster)).stdout).toContain("the queue /deleted has 1 dead letter");
  await queue.discard("all");
});

it("discards nothing but the letters of its own queue that are named", async () => {
  const queue = await failed("/guarded", ["ann"]);
  await quorate.put("/guarded/settings", "1");
  for (const letters of [undefined, "", "/guarded/dead/x", ["/guarded/settings"], ["/guarded/dead"]])
    await expect(queue.discard(letters)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  expect([await queue.discard([]), await queue.redrive({ letters: [] })]).toEqual([0, 0]);
  expect(await queue.discard("all")).toBe(1);
});

it("a redrive ends although a consumer turns each message into a dead letter again", async () => {
  const queue = await failed(
    "/circling",
    Array.from({ length: 130 }, (_, at) => String(at)),
  );
  const stop = new AbortController();
  const consuming = queue.consume(() => Promise.reject(new Error("again")), {
    signal: stop.signal,
    onFailure() {},
  });
  expect(await queue.redrive()).toBe(130);
  stop.abort();
  await consuming;
});
