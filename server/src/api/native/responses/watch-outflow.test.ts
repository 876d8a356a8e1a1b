import { fromBinary } from "@bufbuild/protobuf";
import { expect, it, vi } from "vitest";
import { WatchReplySchema } from "#proto";
import { operationBounds } from "../../../operations/bounds.ts";
import { UnsentBytes } from "../../../operations/limits/unsent-bytes.ts";
import { keyRange } from "../../../operations/ranges.ts";
import { put, TestMachine } from "../../../state-machine/machine.test-support.ts";
import { Outflow } from "../../grpc/outflow.ts";
import { WatchOutflow } from "./watch-outflow.ts";

it("watches share a page of many initial entries only on a busy node, and in a few parts", () => {
  const state = new TestMachine();
  const paths = Array.from({ length: 1_000 }, (_, at) => `/${at}`);
  const entries = paths.flatMap((path) => {
    state.run({ ...put(path), value: new Uint8Array(300) });
    const result = state.machine.read(keyRange(path));
    return result.kind === "range" ? result.entries.flatMap(({ entry }) => entry ?? []) : [];
  });
  const stream = { write: vi.fn(), pause: vi.fn(), resume: vi.fn() };
  const encodings = new Map();
  const unsent = new UnsentBytes();
  const outflow = new WatchOutflow(new Outflow(stream, unsent, vi.fn()), state.machine, encodings);
  outflow.writeInitial(3n, entries, 1_000, false);
  expect(encodings.size).toBe(0);
  unsent.add(operationBounds.streamsUnsentBytesMax);
  for (const watchId of [1n, 2n]) outflow.writeInitial(watchId, entries, 1_000, false);
  expect(encodings.size).toBe(16);
  const { reply } = fromBinary(WatchReplySchema, Buffer.concat(stream.write.mock.lastCall?.[0].buffers));
  expect(reply.value).toMatchObject({ entries: paths.map((path) => ({ path })) });
});
