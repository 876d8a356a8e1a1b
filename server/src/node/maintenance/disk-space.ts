import type { Logger } from "pino";
import { freeBytesOf } from "../../storage/free-space.ts";
import { nodeBounds } from "../bounds.ts";
import type { NodeOptions } from "../node-options.ts";
import type { Part } from "../part.ts";

/**
 * The free bytes that end a shortage: more than the minimum, to prevent flapping. Backups and the audit log
 * leave this much free.
 */
export function recoveryBytes(minBytes: number): number {
  return Math.ceil(minBytes * 1.25);
}

/** Dependencies of {@link DiskSpace}. */
export interface DiskSpaceParts {
  /** The data directory. */
  readonly directory: string;
  /** Bytes that should stay free; 0 turns the checks off. */
  readonly minBytes: number;
  readonly makeRoom?: NodeOptions["makeRoom"];
  readonly logger: Logger;
}

/** Watches the free space on the disk of the data directory, to act before it runs out. */
export class DiskSpace implements Part {
  /** Bytes that should stay free; 0 for no minimum. */
  readonly minBytes: number;
  readonly #directory: string;
  readonly #makeRoom: DiskSpaceParts["makeRoom"];
  readonly #logger: Logger;
  #nextMs = 0;
  #low = false;
  #seenBytes = 0;

  constructor({ directory, minBytes, makeRoom, logger }: DiskSpaceParts) {
    this.#directory = directory;
    this.minBytes = minBytes;
    this.#makeRoom = makeRoom;
    this.#logger = logger;
  }

  /** Whether free disk space is below the minimum. */
  get isLow(): boolean {
    return this.#low;
  }

  /** Free bytes as of the last check; 0 when checks are off. */
  get freeBytes(): number {
    return this.#seenBytes;
  }

  /** A human-readable description of the shortage; undefined if there is none. */
  get warning(): string | undefined {
    if (!this.#low) return undefined;
    return `low on disk space: ${this.freeBytes} bytes are free in ${this.#directory}, but ${this.minBytes} must stay free (--disk-space-min-bytes)`;
  }

  /** Checks the free space if the check interval has elapsed. */
  tick(nowMs: number): void {
    if (nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + nodeBounds.diskSpaceIntervalMs;
    void this.#makeRoom?.();
    if (this.minBytes === 0) return;
    const freeBytes = freeBytesOf(this.#directory);
    if (freeBytes === undefined) return;
    this.#seenBytes = freeBytes;
    const wantedBytes = this.#low ? recoveryBytes(this.minBytes) : this.minBytes;
    if (freeBytes < wantedBytes === this.#low) return;
    this.#low = !this.#low;
    if (this.warning === undefined) this.#logger.info({ freeBytes }, "free disk space is sufficient again");
    else this.#logger.warn({ freeBytes }, `${this.warning}: free some space before the node has to stop`);
  }
}
