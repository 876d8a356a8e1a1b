import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
// This binding is not replaced by the fake timers of a test.
import { hrtime } from "node:process";
import type { RecordingClock } from "./recordings.ts";

/** Measures time on the monotonic clock that all processes of a machine share. */
export class MachineClock {
  readonly #startNs = hrtime.bigint();
  readonly description: RecordingClock = {
    recorder: randomUUID(),
    zeroMs: Date.now() - Number(hrtime.bigint() / 1_000_000n),
    startNs: String(this.#startNs),
    boot: bootName(),
  };

  get elapsedNs(): number {
    return Number(hrtime.bigint() - this.#startNs);
  }
}

/** On Linux, containers share their host's clock unless a time namespace shifts it. */
function bootName(): string {
  const id = textIn("/proc/sys/kernel/random/boot_id");
  const [, seconds = "0", ns = "0"] =
    /monotonic\s+(\S+)\s+(\S+)/.exec(textIn("/proc/self/timens_offsets")) ?? [];
  return id === "" ? hostname() : `${id}/${seconds}/${ns}`;
}

function textIn(file: string): string {
  try {
    return readFileSync(file, "utf8").trim();
  } catch {
    return "";
  }
}
