import { isDeepStrictEqual } from "node:util";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { CommandBatchSchema } from "#proto";
import type { Command } from "../state-machine/command.ts";
import { del } from "../state-machine/machine.test-support.ts";
import { type CommandBatchData, decodeBatch, encodeBatch, stamped } from "./command-codec.ts";

/** Generate objects with the ordinary prototype. */
const plain = { noNullPrototype: true } as const;
/** Includes numbers at the boundaries of varint lengths. */
const number = fc.oneof(
  fc.nat({ max: 300 }),
  fc.integer({ min: 0, max: 52 }).chain((bits) => fc.constantFrom(2 ** bits - 1, 2 ** bits)),
  fc.maxSafeNat(),
);
const latin1 = (maxLength: number) =>
  fc.uint8Array({ maxLength }).map((codes) => String.fromCharCode(...codes));
const value = fc.oneof(
  latin1(150),
  fc.constantFrom(1_025, 20_000).map((length) => new Uint8Array(length).fill(length)),
);
const fence = fc.record(
  {
    key: latin1(9),
    token: number,
    owner: fc.constantFrom(
      "firstBelow" as const,
      "firstContender" as const,
      "firstQueued" as const,
      "anyQueued" as const,
    ),
  },
  plain,
);
const otherLock = fc.record(
  { key: latin1(9), token: number, owner: fc.constantFrom("firstContender" as const, "anyQueued" as const) },
  plain,
);
const jointFence = fc
  .tuple(fence, fc.array(otherLock, { minLength: 1, maxLength: 12 }))
  .map(([first, others]) => ({ ...first, others }));
const lock = fc.record(
  {
    kind: fc.constantFrom("mutex" as const, "read" as const, "write" as const, "semaphore" as const),
    permits: number,
    onlyIfFree: fc.boolean(),
  },
  plain,
);
const put = fc.record(
  {
    kind: fc.constant("put" as const),
    key: latin1(140),
    value,
    lease: number,
    sequential: fc.boolean(),
    returnPrevious: fc.boolean(),
    ignoreValue: fc.boolean(),
    ignoreLease: fc.boolean(),
    ttlMs: number.map((ms) => ms || undefined),
    unlessEtcdQueued: fc.constantFrom(true as const, undefined),
    lock: fc.option(lock, { nil: undefined, freq: 2 }),
  },
  plain,
);
const command: fc.Arbitrary<Command> = fc.record(
  {
    sessionId: number,
    sequence: number,
    lowestPending: number,
    after: fc.option(number, { nil: undefined }),
    user: fc.constantFrom(undefined, "anna"),
    attributed: fc.constantFrom(undefined, true as const),
    byOperator: fc.constantFrom(undefined, true as const),
    fence: fc.option(fc.oneof(fence, jointFence), { nil: undefined, freq: 4 }),
    body: fc.oneof({ weight: 5, arbitrary: put }, fc.constant(del("/gone"))),
  },
  plain,
);
const batch: fc.Arbitrary<CommandBatchData> = fc.record(
  {
    origin: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
    batchId: number,
    commands: fc.array(command, { maxLength: 6 }),
  },
  plain,
);

it("any batch encodes to the same bytes as with the protobuf library, and round-trips", async () => {
  await fc.assert(
    fc.property(batch, (given) => {
      const bytes = encodeBatch(given);
      expect(Buffer.compare(toBinary(CommandBatchSchema, fromBinary(CommandBatchSchema, bytes)), bytes)).toBe(
        0,
      );
      expect(isDeepStrictEqual(decodeBatch(bytes), { ...given, stamp: undefined })).toBe(true);
      const stamp = { timeMs: 1.8e12, ledMs: given.batchId };
      expect(isDeepStrictEqual(decodeBatch(stamped(bytes, stamp)), { ...given, stamp })).toBe(true);
    }),
    { numRuns: 200 },
  );
});
