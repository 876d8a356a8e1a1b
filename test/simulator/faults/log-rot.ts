import { CorruptData } from "../../../server/src/storage/errors.ts";
import { SECTOR_BYTES } from "../../../server/src/storage/log/group-header.ts";
import { type LogContents, readLog } from "../disk/log-contents.ts";
import { PlainFile } from "../disk/plain-file.ts";
import type { Decay, LogFile, SimulatedDisk } from "../disk/simulated-disk.ts";
import type { Random } from "../world/random.ts";
import { pickSome, type Scene } from "./scene.ts";

/** Maximum milliseconds until the node restarts on its damaged log. */
const DOWN_MAX_MS = 2_000;

type FileDecay = Exclude<Decay, { readonly kind: "state" }>;

/**
 * Cuts power to one node and corrupts part of its log. If the corruption is detectable, the node must refuse
 * to start and is replaced. If it starts, it must still have all data that it synced.
 */
export function rotLog(scene: Scene): boolean {
  const { cluster, random, administration } = scene;
  const nodes = [...cluster.nodes.values()].filter(({ retired }) => !retired);
  if (nodes.some(({ damaged }) => damaged)) return false;
  const node = pickSome(nodes, random);
  if (node === undefined || node.leaving || node.disk.logFiles.length === 0) return false;
  const { disk } = node;
  cluster.killForAWhile(node, true, random.between(50, DOWN_MAX_MS));
  const decay = drawDecay(disk, random);
  if (decay === undefined) return false;
  if (!isRefused(disk, decay)) {
    disk.decay(decay);
    return true;
  }
  // Skip the fault while another node awaits replacement, since the quorum could be lost.
  if (!administration.replaceLost(node)) return false;
  cluster.destroy(node, () => disk.decay(decay));
  return true;
}

/** Picks random file damage, excluding damage that looks like a last write that never reached the disk. */
function drawDecay(disk: SimulatedDisk, random: Random): FileDecay | undefined {
  const log = contentsOf(disk);
  const file = pickSome(disk.logFiles, random);
  if (log === undefined || file === undefined) return undefined;
  const drawn = random.next();
  if (drawn < 0.4) return bitsInLastGroup(disk, log, random);
  if (drawn < 0.75) return bitsAnywhere(file, random);
  if (drawn >= 0.9) return sectorBeforeLastGroup(file, log, random);
  // Whether a node starts with an older segment truncated depends on its state, which `isRefused` does not read.
  if (file.number < log.scanned.segment) return undefined;
  return { kind: "end", path: file.path, length: random.integer(0, file.bytes.length - 1) };
}

function bitsAnywhere({ path, bytes }: LogFile, random: Random): FileDecay {
  // Favour the first bytes of a sector, where headers may be.
  const sector = SECTOR_BYTES * random.integer(0, bytes.length / SECTOR_BYTES - 1);
  const offset = sector + random.integer(0, random.chance(0.5) ? 60 : SECTOR_BYTES - 1);
  return { kind: "bits", path, offset, bits: random.integer(1, 255) };
}

function bitsInLastGroup(
  disk: SimulatedDisk,
  { scanned }: LogContents,
  random: Random,
): FileDecay | undefined {
  const { segment, offset, bytes } = scanned.lastGroup;
  const path = disk.logFiles.find(({ number }) => number === segment)?.path;
  if (path === undefined) return undefined;
  return {
    kind: "bits",
    path,
    offset: offset + random.integer(0, bytes.length - 1),
    bits: random.integer(1, 255),
  };
}

function sectorBeforeLastGroup(
  file: LogFile,
  { scanned }: LogContents,
  random: Random,
): FileDecay | undefined {
  const { segment, offset } = scanned.lastGroup;
  const end = file.number < segment ? file.bytes.length : file.number === segment ? offset : 0;
  if (end < SECTOR_BYTES) return undefined;
  return {
    kind: "sector",
    path: file.path,
    offset: SECTOR_BYTES * random.integer(0, end / SECTOR_BYTES - 1),
  };
}

function isRefused(disk: SimulatedDisk, decay: FileDecay): boolean {
  const files = new Map<number, Uint8Array>();
  for (const { path, number, bytes } of disk.logFiles) {
    const file = new PlainFile(bytes);
    if (path === decay.path) befall(file, decay);
    files.set(number, file.bytes);
  }
  return isDamaged(() => readLog(files));
}

function befall(file: PlainFile, decay: FileDecay): void {
  if (decay.kind === "bits") file.rot(decay.offset, decay.bits);
  else if (decay.kind === "sector") file.blank(decay.offset);
  else file.shorten(decay.length);
}

function contentsOf(disk: SimulatedDisk): LogContents | undefined {
  let contents: LogContents | undefined;
  // Files damaged by an earlier fault are left alone.
  isDamaged(() => {
    contents = disk.log();
  });
  return contents;
}

function isDamaged(read: () => void): boolean {
  try {
    read();
    return false;
  } catch (error) {
    if (error instanceof CorruptData) return true;
    throw error;
  }
}
