import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { seededRandom } from "../random/seeded-random.ts";
import { UnsyncedWrites } from "./unsynced-writes.ts";

const RECORDER = fileURLToPath(new URL("./write-recorder.ts", import.meta.url));
const SECTOR_BYTES = 512;
const SECTORS = 8;
const SEEDS = 20;

/**
 * A program that writes like the log: it syncs two sectors, and is killed with four more unsynced, one of
 * them written twice.
 */
const WRITER = `
  import { fdatasync, fdatasyncSync, openSync, writeSync } from "node:fs";
  const log = openSync(process.argv[2], "r+");
  const write = (text, sectors, from) => writeSync(log, Buffer.alloc(sectors * 512, text), 0, sectors * 512, from * 512);
  write("a", 1, 0);
  fdatasyncSync(log);
  write("a", 1, 1);
  const synced = new Promise((resolve) => fdatasync(log, resolve));
  write("b", 4, 2);
  await synced;
  write("c", 1, 3);
  process.kill(process.pid, "SIGKILL");
`;

let directory: string;
let log: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-unsynced-"));
  log = join(directory, "log", "000000000001.log");
  mkdirSync(join(directory, "log"));
  writeFileSync(join(directory, "writer.mjs"), WRITER);
});
afterEach(() => rmSync(directory, { recursive: true }));

/** The log's content as one letter per sector; "-" for zeros. */
function sectors(): string {
  const bytes = readFileSync(log, "latin1").replaceAll("\0", "-");
  return Array.from({ length: SECTORS }, (_, sector) => bytes.charAt(sector * SECTOR_BYTES)).join("");
}

test("a power loss reverts some or all unsynced writes, and nothing else", () => {
  const unsynced = new UnsyncedWrites(join(directory, "unsynced"));
  const left = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed++) {
    writeFileSync(log, Buffer.alloc(SECTORS * SECTOR_BYTES));
    const env = { ...process.env, ...unsynced.environmentOf("n1") };
    const { signal } = spawnSync(
      process.execPath,
      ["--import", RECORDER, join(directory, "writer.mjs"), log],
      { env },
    );
    expect(signal).toBe("SIGKILL");
    expect(sectors()).toBe("aabcbb--");
    const lost = unsynced.lose("n1", join(directory, "log"), seededRandom(seed));
    expect(sectors()).toMatch(/^aa[b-][c-][b-]{2}--$/);
    expect(lost).toBe(sectors().replaceAll(/[abc]/g, "").length - 2);
    left.add(sectors());
    // A second power loss has nothing left to revert.
    expect(unsynced.lose("n1", join(directory, "log"), seededRandom(seed))).toBe(0);
  }
  expect(left).toContain("aa------");
  expect(left.size).toBeGreaterThan(2);
});
