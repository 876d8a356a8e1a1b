import { closeSync, openSync, readdirSync, readSync, statSync, truncateSync, writeSync } from "node:fs";
import { basename, join } from "node:path";
import type { Random } from "../random/seeded-random.ts";

/** Damage to a file of a stopped server. */
export interface Damage {
  /** A human-readable description. */
  readonly description: string;
  /** Restores the file, unless the damaged bytes have been overwritten since. */
  undo(): void;
}

/** Reads bytes at a position of a file. */
function bytesAt(path: string, from: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  const file = openSync(path, "r");
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, length, from));
  } finally {
    closeSync(file);
  }
}

function writeAt(path: string, from: number, bytes: Buffer): void {
  const file = openSync(path, "r+");
  try {
    writeSync(file, bytes, 0, bytes.length, from);
  } finally {
    closeSync(file);
  }
}

/** Returns a file's length excluding trailing zeros, since log files are preallocated. */
function writtenBytes(path: string): number {
  const bytes = bytesAt(path, 0, statSync(path).size);
  let end = bytes.length;
  while (end > 0 && bytes[end - 1] === 0) end -= 1;
  return end;
}

/** Flips one bit of a file. */
function flipBit(path: string, random: Random): Damage {
  const at = random.below(writtenBytes(path));
  const sound = bytesAt(path, at, 1);
  const flipped = Buffer.from([(sound[0] ?? 0) ^ (1 << random.below(8))]);
  writeAt(path, at, flipped);
  return {
    description: `a bit flipped at byte ${at} of ${basename(path)}`,
    undo: () => {
      if (bytesAt(path, at, 1).equals(flipped)) writeAt(path, at, sound);
    },
  };
}

/** Truncates a file within its written part. */
function cutOff(path: string, random: Random): Damage {
  const at = random.below(writtenBytes(path));
  const rest = bytesAt(path, at, statSync(path).size - at);
  truncateSync(path, at);
  return {
    description: `${basename(path)} cut off at byte ${at}`,
    undo: () => {
      if (statSync(path).size === at) writeAt(path, at, rest);
    },
  };
}

/** Damages the log of a stopped server at a random place. Undefined if it has no log. */
export function damageLog(dataDirectory: string, random: Random): Damage | undefined {
  const directory = join(dataDirectory, "log");
  const written = readdirSync(directory)
    .filter((name) => name.endsWith(".log"))
    .map((name) => join(directory, name))
    .filter((path) => writtenBytes(path) > 0);
  if (written.length === 0) return undefined;
  const path = random.pick(written);
  return random.chance(0.7) ? flipBit(path, random) : cutOff(path, random);
}
