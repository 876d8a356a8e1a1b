import { describe, expect, test } from "vitest";
import { DeadlineExceeded, type ListOptions, type LockOptions, type Quorate } from "#sdk";
import { Interruptions } from "../apis/interruptions.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { lockWorkload } from "./lock.ts";
import { setWorkload } from "./set.ts";
import { WORKLOADS } from "./workloads.ts";

describe.each(WORKLOADS)("the $name workload", ({ generator, functions, finalGenerator }) => {
  test("a workload generates all its required functions, deterministically for a seed", () => {
    const draw = () => {
      const { next, completed } = generator(3, ["x", "y"], seededRandom(5));
      return Array.from({ length: 200 }, (_, number) => {
        const invoke = next();
        completed(invoke, { type: "ok", value: invoke.value ?? number });
        return invoke;
      });
    };
    const calls = draw();
    expect(new Set(calls.map(({ f }) => f))).toEqual(new Set(functions));
    expect(draw()).toEqual(calls);
    for (const { f } of finalGenerator(["x", "y"])) expect(functions).toContain(f);
  });
});

test("a worker that lost its lock keeps writing, and releases before it acquires again", () => {
  const { next, completed } = lockWorkload.generator(0, ["x"], seededRandom(2));
  const acquire = next();
  expect(acquire.f).toBe("acquire");
  completed(acquire, { type: "ok", value: 7 });
  let call = next();
  const written: unknown[] = [];
  for (; call.f === "write" || call.f === "confirm"; call = next()) {
    written.push(call.value);
    completed(call, { type: "ok", value: 7, result: false });
  }
  expect(written.length).toBeGreaterThan(1);
  expect(new Set(written)).toEqual(new Set([7]));
  expect(call).toEqual({ f: "release", key: "x", value: 7 });
  completed(call, { type: "fail", error: "gone" });
  expect(next().f).toBe("acquire");
});

test.each([true, false])(
  "an acquisition's timeout is expected only if it was queued: %s",
  async (isQueued) => {
    const lock = async (_: string, { onWait }: LockOptions) => {
      if (isQueued) onWait?.();
      throw new DeadlineExceeded("not acquired");
    };
    const completion = await lockWorkload.client(
      { lock } as unknown as Quorate,
      { f: "acquire", key: "x", value: null },
      {
        timeoutMs: 1,
        interruptions: new Interruptions(undefined),
        random: seededRandom(1),
        openAs: () => expect.unreachable(),
        grpc: () => expect.unreachable(),
      },
    );
    expect(["expected" in completion, "ownWaitMs" in completion]).toEqual([isQueued, isQueued]);
  },
);

test("a set that grows while it is read is read as of one revision", async () => {
  let revision = 350;
  /** Element `n` is added at revision `n`, and each page read adds another. */
  const list = async (directory: string, options: ListOptions) => {
    const asOf = options.revision ?? revision;
    const elements = Array.from({ length: asOf }, (_, n) => `${directory}/${String(n + 1).padStart(4, "0")}`);
    const rest = elements.filter((path) => path > (options.after ?? ""));
    const { limit = rest.length } = options;
    const nodes = rest.slice(0, limit).map((path) => ({ path, entry: undefined, childCount: 0 }));
    return { revision: revision++, nodes, more: rest.length > limit };
  };
  const read = await setWorkload.client(
    { list } as unknown as Quorate,
    { f: "read", key: "x", value: null },
    {
      timeoutMs: 1,
      interruptions: new Interruptions(undefined),
      random: seededRandom(1),
      openAs: () => Promise.reject(new Error("not needed")),
      grpc: () => expect.unreachable(),
    },
  );
  expect(read.type === "ok" && read.value).toHaveLength(350);
});
