import { expect, it, vi } from "vitest";
import { bounds } from "../../../bounds.ts";
import { HeldHistory } from "../../../node/maintenance/held-history.ts";
import { Limiters } from "../../../operations/limits/limiters.ts";
import { partialNode } from "../../../operations/node.test-support.ts";
import { Operations } from "../../../operations/operations.ts";
import { RequestClient } from "../../../operations/origin.ts";
import { put, TestMachine } from "../../../state-machine/machine.test-support.ts";
import { OwnerQueue } from "./owner-queue.ts";

it("calls that have read a long queue hold no memory while they wait in it", async () => {
  using _ = vi.spyOn(bounds, "unreadBytesMax", "get").mockReturnValue(8_000_000);
  const state = new TestMachine();
  const valueBytes = 500_000;
  state.run(put("/election/1", new Uint8Array(valueBytes)));
  const limiter = new Limiters({ userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0 }, state).of("", "");
  const queue = new OwnerQueue(
    new Operations(
      partialNode({
        machine: state.machine,
        read: (fresh) => fresh(),
        afterApply: (read) => read(),
        heldHistory: new HeldHistory(),
        onStop: () => () => undefined,
      }),
    ),
  );
  const ends: (() => void)[] = [];
  const client = new RequestClient({ user: "" }, "host:1", limiter, undefined, (ended) => ends.push(ended));
  for (let count = 0; count < 3; count++) await queue.read("/election", client);
  expect(limiter.hasMemory("host:1", bounds.unreadBytesMax)).toBe(true);
  expect(ends).toHaveLength(1);
});
