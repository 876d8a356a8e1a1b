import { tmpdir } from "node:os";
import { pino } from "pino";
import { expect, it } from "vitest";
import { nodeBounds } from "../bounds.ts";
import { DiskSpace } from "./disk-space.ts";

function watched(minBytes: number, directory = tmpdir()) {
  const lines: string[] = [];
  const logger = pino({ messageKey: "msg" }, { write: (line) => lines.push(JSON.parse(line).msg) });
  return { disk: new DiskSpace({ directory, minBytes, logger }), lines };
}

it("logs low disk space once, with the amount and the directory", () => {
  // No disk has this much free space.
  const { disk, lines } = watched(2 ** 62);
  expect(disk.isLow).toBe(false);
  disk.tick(0);
  disk.tick(nodeBounds.diskSpaceIntervalMs);
  expect(disk.isLow).toBe(true);
  expect(disk.warning).toMatch(/low on disk space: \d+ bytes are free in .*--disk-space-min-bytes/);
  expect(lines).toHaveLength(1);
});

it("logs nothing if disk space suffices, the minimum is 0, or free space is unknown", () => {
  for (const { disk, lines } of [watched(1), watched(0), watched(2 ** 62, "/no/such/directory")]) {
    disk.tick(0);
    expect([disk.isLow, disk.warning, lines]).toEqual([false, undefined, []]);
  }
});
