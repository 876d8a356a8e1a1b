import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import type { CommandBody } from "../../state-machine/index.ts";
import { CHANGE_LOG_COUNT_MAX } from "../../state-machine/limits.ts";
import { del, put } from "../../state-machine/machine.test-support.ts";
import { openDataDirectory } from "../../storage/data-directory.ts";
import { diskStorage } from "../../storage/disk-storage.ts";
import { nodeBounds } from "../bounds.ts";
import { nextTurn } from "../next-turn.ts";
import { sessionless } from "../requests/proposals.ts";
import { beginFlush, madeDurable } from "../state/flush.test-support.ts";
import { StateKeeper } from "../state/state-keeper.ts";
import { WatchHub } from "./watch-hub.ts";

/** Enough keys that deleting them evicts all earlier changes from memory. */
const KEYS = CHANGE_LOG_COUNT_MAX + 1_000;
const keys = Array.from({ length: KEYS }, (_, at) => `/large/${String(at).padStart(6, "0")}`);
const spec = { key: "", recursive: true, previous: false, puts: true, deletes: true, progress: true };

let dir: string;
let state: StateKeeper;

function apply(bodies: readonly CommandBody[]): void {
  const commands = bodies.map((body) => sessionless(body));
  state.machine.apply(state.machine.appliedIndex + 1, 1, commands);
}

/**
 * Watches from the revision before the delete, and resolves with the keys of each delivery once it is live.
 */
function watched(): Promise<string[][]> {
  const deliveries: string[][] = [];
  return new Promise((resolve, reject) => {
    new WatchHub(state).add({ kind: "path", ...spec }, KEYS + 1, {
      blocked: false,
      events: (changes) => deliveries.push(changes.map(({ key }) => key)),
      progress: () => resolve(deliveries),
      end: (code) => reject(new Error(code)),
    });
  });
}

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-catching-up-"));
  state = new StateKeeper({
    directory: openDataDirectory(dir),
    storage: diskStorage,
    onDamage: () => undefined,
  });
  apply([...keys.map((key) => put(key)), put("/before")]);
  await madeDurable(state);
  apply([del("/large", { subtree: true }), put("/after")]);
});

afterEach(async () => {
  await state.close();
  rmSync(dir, { recursive: true, force: true });
});

it("a watch receives a whole revision that is only partly flushed to disk", async () => {
  beginFlush(state);
  const told = (await watched()).flat();
  expect(told.length).toBe(KEYS + 2);
  expect(told).toEqual(["/before", ...keys, "/after"]);
});

it("a large revision is read from disk over many event-loop iterations, and delivered completely", async () => {
  await madeDurable(state);
  const changesFrom = vi.spyOn(state, "changesFrom");
  let isLive = false;
  const deliveries = watched().finally(() => {
    isLive = true;
  });
  let readMax = 0;
  while (!isLive) {
    await nextTurn();
    const read = changesFrom.mock.results.reduce((sum, { value }) => sum + value.length, 0);
    readMax = Math.max(readMax, read);
    changesFrom.mockClear();
  }
  expect(readMax).toBeLessThanOrEqual(bounds.watchCatchUpChangesMax + nodeBounds.watchCatchUpFetchMax);
  expect((await deliveries).flat()).toEqual(["/before", ...keys, "/after"]);
});

it("a large revision is sent over many event-loop iterations, even to a fast client", async () => {
  let turn = 0;
  const turnOfEach: number[] = [];
  const hub = new WatchHub(state);
  hub.add({ kind: "path", ...spec }, KEYS + 2, {
    blocked: false,
    events: (changes) => turnOfEach.push(...changes.map(() => turn)),
    progress: () => undefined,
    end: () => undefined,
  });
  for (; turnOfEach.length < KEYS + 1; turn += 1) await nextTurn();
  const inTurn = (at: number): number => turnOfEach.filter((each) => each === at).length;
  expect(Math.max(...[...new Set(turnOfEach)].map(inTurn))).toBe(nodeBounds.watchReplyChangesMax);
});
