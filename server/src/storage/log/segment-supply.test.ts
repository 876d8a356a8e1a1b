import { expect, it, vi } from "vitest";
import { type DiskWork, runBlocking, runInBackground } from "./disk-work.ts";
import { SMALL_SEGMENT_BYTES, TemporaryFolder } from "./log.test-support.ts";
import { SegmentFolder } from "./segment-file.ts";
import { SegmentSupply } from "./segment-supply.ts";

function* take(supply: SegmentSupply, number: number): DiskWork {
  expect(yield* supply.take(number, 0, false)).toBe(SMALL_SEGMENT_BYTES);
}

it("a failed segment preallocation is retried only when the segment is needed", async () => {
  await using temporary = new TemporaryFolder();
  const folder = new SegmentFolder(temporary.path);
  const full = Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" });
  const tried = vi.spyOn(folder, "makeLater").mockRejectedValue(full);
  const supply = new SegmentSupply(folder, SMALL_SEGMENT_BYTES);
  for (let write = 0; write < 3; write += 1) {
    supply.prepare(2);
    await supply.idle;
  }
  expect(tried).toHaveBeenCalledTimes(1);
  runBlocking(take(supply, 2));
  expect(folder.numbers).toEqual([2]);
  supply.prepare(3);
  expect(tried).toHaveBeenCalledTimes(2);
});

it("a background write waits for the segment being preallocated, instead of creating another", async () => {
  await using temporary = new TemporaryFolder();
  const folder = new SegmentFolder(temporary.path);
  const made = vi.spyOn(folder, "temporaryFile");
  const supply = new SegmentSupply(folder, SMALL_SEGMENT_BYTES);
  supply.prepare(2);
  expect(await new Promise((done) => runInBackground(take(supply, 2), done))).toBeNull();
  expect(folder.numbers).toEqual([2]);
  expect(made).toHaveBeenCalledTimes(1);
});
