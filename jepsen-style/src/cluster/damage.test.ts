import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { seededRandom } from "../random/seeded-random.ts";
import { damageLog } from "./damage.ts";

const SEEDS = 40;

/** Data followed by zeros, as in the last segment of a log. */
const sound = Buffer.concat([Buffer.alloc(300, "w"), Buffer.alloc(700)]);

let directory: string;
let file: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-damage-"));
  mkdirSync(join(directory, "log"));
  file = join(directory, "log", "000000000001.log");
  writeFileSync(file, sound);
});

afterEach(() => {
  rmSync(directory, { recursive: true });
});

test("corruption flips a bit in, or truncates, the written part of a log, and can be undone", () => {
  const kinds = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed++) {
    const damage = damageLog(directory, seededRandom(seed));
    const damaged = readFileSync(file);
    expect(damaged.equals(sound)).toBe(false);
    expect(damaged.subarray(300).every((byte) => byte === 0)).toBe(true);
    kinds.add(damaged.length === sound.length ? "bit" : "end");
    damage?.undo();
    expect(readFileSync(file).equals(sound)).toBe(true);
  }
  expect(kinds).toEqual(new Set(["bit", "end"]));
});

test("corruption is not undone if the damaged bytes were overwritten since", () => {
  const damage = damageLog(directory, seededRandom(1));
  const written = Buffer.alloc(2_000, "n");
  writeFileSync(file, written);
  damage?.undo();
  expect(readFileSync(file).equals(written)).toBe(true);
});
