import { once } from "node:events";
import { getHeapStatistics } from "node:v8";
import { Worker } from "node:worker_threads";

const MIB = 1024 * 1024;
/** V8's young generation consists of two semi-spaces plus a large-object space the size of one semi-space. */
const SEMI_SPACES = 3;

/**
 * Measures the part of V8's heap limit that long-lived objects cannot use. It ranges from 3 to 192 MiB,
 * depending on the version of Node.js and on the memory of the machine or container.
 */
export async function youngGenerationBytes(): Promise<number> {
  const limitBytes = getHeapStatistics().heap_size_limit;
  const semiBytes = (givenFlag("max-semi-space-size") ?? 0) * MIB;
  if (semiBytes > 0) return SEMI_SPACES * 2 ** Math.ceil(Math.log2(semiBytes));
  const oldBytes = (givenFlag("max-old-space-size") ?? 0) * MIB;
  if (oldBytes > 0 && !givenFlag("max-old-space-size-percentage")) return limitBytes - oldBytes;
  // Node.js reports V8's default only for a worker thread.
  const worker = new Worker(
    'const w = require("node:worker_threads"); w.parentPort.postMessage(w.resourceLimits.maxYoungGenerationSizeMb)',
    { eval: true, execArgv: [], env: {} },
  );
  const [mebibytes] = await once(worker, "message");
  // --max-heap-size scales both generations down.
  return Math.min(Number(mebibytes) * MIB, limitBytes / 2);
}

/** Returns the value of a numeric V8 flag that the user gave to Node.js. The last occurrence wins. */
function givenFlag(name: string): number | undefined {
  const flags = [process.env.NODE_OPTIONS ?? "", ...process.execArgv].join(" ").replaceAll("_", "-");
  const value = [...flags.matchAll(new RegExp(`--${name}[= ]"?(\\d+)`, "g"))].at(-1)?.[1];
  return value === undefined ? undefined : Number(value);
}
