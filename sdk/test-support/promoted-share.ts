import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

setFlagsFromString("--expose-gc");
const collectGarbage: (options?: { type: "minor" }) => void = runInNewContext("gc");

const ROUNDS = 20;
const CALLS_PER_ROUND = 50;
/** The size of a call's data. It dwarfs whatever else a test allocates. */
const PAYLOAD_BYTES = 8_192;

function oldBytes(): number {
  return getHeapSpaceStatistics().find((space) => space.space_name === "old_space")?.space_used_size ?? 0;
}

/**
 * Returns the share of finished calls' data that reaches V8's old generation, once all that exists already is
 * there. `begin` starts a call that refers to `payload`, and returns the function that finishes it.
 */
export function promotedShare(begin: (payload: string) => () => void): number {
  const bytes = Buffer.alloc(PAYLOAD_BYTES);
  const runRound = (): void => {
    const calls = Array.from({ length: CALLS_PER_ROUND }, () => begin(bytes.toString("latin1")));
    for (const finish of calls) finish();
  };
  collectGarbage();
  collectGarbage();
  const beforeBytes = oldBytes();
  for (let round = 0; round < ROUNDS; round += 1) {
    runRound();
    collectGarbage({ type: "minor" });
  }
  return (oldBytes() - beforeBytes) / (ROUNDS * CALLS_PER_ROUND * PAYLOAD_BYTES);
}
