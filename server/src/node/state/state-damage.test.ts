import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { StateMachine } from "../../state-machine/index.ts";
import { put } from "../../state-machine/machine.test-support.ts";
import { openDataDirectory } from "../../storage/data-directory.ts";
import { LogStore } from "../../storage/log/log-store.ts";
import { StateFile } from "../../storage/state/state-file.ts";
import { alignLog } from "./log-alignment.ts";

const ENTRIES = 60;
/** Sizes in bytes of the frame header and the file header of SQLite's write-ahead log. */
const FRAME_HEADER_BYTES = 24;
const WAL_HEADER_BYTES = 32;
const PAGE_BYTES = 8_192;

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-state-damage-"));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

function apply(machine: StateMachine, index: number): void {
  const body = put(`/k${index % 9}`, `value ${index}`);
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  machine.apply(index, 1, [command]);
}

/** The data of a killed node, with the log trimmed as far as allowed and the state flushed many times. */
async function killedNode(): Promise<{ readonly path: string; readonly hash: StateMachine["hash"] }> {
  const live = join(folder, "live");
  const directory = openDataDirectory(live);
  const identity = {
    clusterId: 1,
    memberId: 1,
    name: "n1",
    incarnation: "aa",
    starts: 1,
    nonces: [],
    founders: [],
  };
  directory.identityFile.write({ ...identity, standing: "formed" });
  const log = new LogStore(directory.logFolder, { segmentBytes: 8_192 });
  const store = StateFile.open(directory.stateFile);
  const machine = new StateMachine(store);
  for (let index = 1; index <= ENTRIES; index += 1) {
    log.write({ term: 1, vote: 1 }, [{ index, term: 1, kind: "commands", data: Uint8Array.of(index) }]);
    apply(machine, index);
    if (index % 10 === 5) store.write(machine.takeDelta());
    if (index % 20 === 15) store.sync();
    // Trim the log to the last index that is durable in the state; maintenance never trims further. The
    // newest state is spread over state.db and its write-ahead log.
    if (index === 58) log.cutTo(55);
  }
  const path = join(folder, "killed");
  cpSync(live, path, { recursive: true, filter: (source) => basename(source) !== "state.db-shm" });
  const { hash } = machine;
  store.close();
  log.close();
  await log.idle;
  return { path, hash };
}

/** Opens the data directory and replays the log entries that follow the stored state. */
function start(path: string): StateMachine {
  const directory = openDataDirectory(path);
  const log = new LogStore(directory.logFolder, { segmentBytes: 8_192 });
  try {
    const store = StateFile.open(directory.stateFile);
    try {
      const image = store.load();
      const machine = image === undefined ? new StateMachine(store) : StateMachine.restore(image, store);
      alignLog(log, machine);
      for (let index = machine.appliedIndex + 1; index <= log.lastIndex(); index += 1) {
        expect(log.entries(index, index, 1)[0]?.data[0]).toBe(index);
        apply(machine, index);
      }
      return machine;
    } finally {
      store.close();
    }
  } finally {
    log.close();
  }
}

it("after any bit flip in the state's write-ahead log, a node either refuses to start or has all its data", async () => {
  const { path, hash } = await killedNode();
  const wal = readFileSync(join(path, "state.db-wal"));
  const frames = Math.floor((wal.length - WAL_HEADER_BYTES) / (FRAME_HEADER_BYTES + PAGE_BYTES));
  expect(frames).toBeGreaterThan(6);
  const places = [0, 4, 12, 16, 24, 30];
  for (let frame = 0; frame < frames; frame += 1) {
    const at = WAL_HEADER_BYTES + frame * (FRAME_HEADER_BYTES + PAGE_BYTES);
    places.push(at + 1 + 4 * (frame % 5), at + FRAME_HEADER_BYTES + 61 * frame);
  }
  const seen = { refused: 0, whole: 0 };
  for (const [trial, place] of places.entries()) {
    const copy = join(folder, `trial-${trial}`);
    cpSync(path, copy, { recursive: true });
    const damaged = Buffer.from(wal);
    damaged.writeUInt8(damaged.readUInt8(place) ^ 0x04, place);
    writeFileSync(join(copy, "state.db-wal"), damaged);
    let machine: StateMachine | undefined;
    try {
      machine = start(copy);
    } catch (error) {
      expect(String(error)).toMatch(/part of the (?:data|log) is missing|is damaged/);
      seen.refused += 1;
    }
    if (machine !== undefined) {
      expect([machine.appliedIndex, machine.hash], `byte ${place}`).toEqual([ENTRIES, hash]);
      seen.whole += 1;
    }
    rmSync(copy, { recursive: true });
  }
  expect(seen.refused).toBeGreaterThan(3);
  expect(seen.whole).toBeGreaterThan(3);
});
