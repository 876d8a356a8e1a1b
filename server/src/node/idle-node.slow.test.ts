import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { openDataDirectory } from "../storage/data-directory.ts";
import { nextTurn } from "./next-turn.ts";
import { startSingleNode, submit } from "./single-node.test-support.ts";

const TICK_MS = 25;

it("an idle leader proposes the expiry of a lease within a tick of its deadline", async () => {
  const folder = mkdtempSync(join(tmpdir(), "idle-node-"));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const node = await startSingleNode(openDataDirectory(folder), []);
  onTestFinished(async () => {
    vi.useRealTimers();
    await node.stop();
    rmSync(folder, { recursive: true });
  });
  // The disk is real, so this waits without advancing the fake clock.
  const applied = async (): Promise<void> => {
    do await nextTurn();
    while (node.status.appliedIndex < node.status.lastIndex);
  };
  // Let the node record its member, its limits and the history's ID.
  for (let tick = 0; tick < 40; tick++) {
    vi.advanceTimersByTime(TICK_MS);
    await applied();
  }
  // The deadlines fall on every tick of a sleep.
  for (const ttlMs of [1_010, 1_010, 1_035, 1_060, 1_085]) {
    expect(await submit(node, { kind: "grant", ttlMs, lease: 0, session: false })).toMatchObject({ ttlMs });
    const { lastIndex } = node.status;
    vi.advanceTimersByTime(ttlMs - 1);
    expect(node.status.lastIndex).toBe(lastIndex);
    vi.advanceTimersByTime(1 + TICK_MS);
    expect(node.status.lastIndex).toBe(lastIndex + 1);
    await applied();
  }
});
