import { create } from "@bufbuild/protobuf";
import { RangeRequestSchema } from "@quorate/proto/etcd";
import { expect, it, vi } from "vitest";
import type { Operations } from "../../../operations/operations.js";
import { TestMachine } from "../../../state-machine/machine.test-support.js";
import type { Headers } from "../header.js";
import type { StreamMethod } from "../method.js";
import { rangeStreamMethod } from "./range-stream.js";

it("a RangeStream is paused until its chunk is sent, so that the stall timeout applies", async () => {
  const { machine } = new TestMachine();
  const read: Operations["read"] = (_, range, done) => done(machine.read(range));
  const operations = { read, state: machine } as unknown as Operations;
  const method = rangeStreamMethod(operations, { at: vi.fn() } as unknown as Headers);
  const stream = { write: vi.fn(), pause: vi.fn(), resume: vi.fn(), end: vi.fn() };
  const handler = method.open(stream as unknown as Parameters<StreamMethod["open"]>[0]);
  handler.request(create(RangeRequestSchema, { key: Buffer.from("/a") }));
  await new Promise(setImmediate);
  expect(stream.end.mock.calls).toEqual([]);
  expect(stream.pause).toHaveBeenCalledOnce();
  expect(stream.resume).not.toHaveBeenCalled();
  stream.write.mock.calls[0]?.[1]();
  await new Promise(setImmediate);
  expect(stream.resume).toHaveBeenCalledOnce();
});
