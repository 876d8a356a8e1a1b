import { randomBytes } from "node:crypto";
import { forEach } from "../load/loop.ts";
import type { StoreClient } from "./store-client.ts";

/** Value sizes are log-uniform between 2 and 20 kB (7.8 kB on average), to model Kubernetes objects. */
export const OBJECTS_PER_MB = 128;
/** The key range that contains all objects. */
export const OBJECTS_START = "/registry/";
export const OBJECTS_END = Buffer.from("/registry0");
/** A key with a small value, which is written last. */
export const SMALL_KEY = "/small";

const IN_FLIGHT = 64;
const TEXT_BYTES = 4_194_304;

const mixed = (number: number): number => Math.imul(number + 1, 2_654_435_761) >>> 0;

/** Returns an object's key. Key order differs from write order. */
export function objectKey(number: number): string {
  return `${OBJECTS_START}pods/space-${number % 100}/worker-${mixed(number).toString(16).padStart(8, "0")}`;
}

/** Writes the objects in batches of `batch`. Then twice overwrites a quarter of them and compacts. */
export async function fillAndChurn(client: StoreClient, objects: number, batch: number): Promise<void> {
  const text = Buffer.from(randomBytes(TEXT_BYTES).toString("hex"));
  const object = (number: number, round: number): [key: string, value: Uint8Array] => {
    const start = mixed(number + round) % TEXT_BYTES;
    const bytes = Math.round(2_000 * 10 ** (mixed(number) / 2 ** 32));
    return [objectKey(number), text.subarray(start, start + bytes)];
  };
  const write = (from: number, count: number, round: number): Promise<void> =>
    forEach(
      Array.from({ length: Math.ceil(count / batch) }, (_, i) => from + i * batch),
      IN_FLIGHT,
      async (first) => {
        const length = Math.min(batch, from + count - first);
        if (batch === 1) await client.put(...object(first, round));
        else await client.putAll(Array.from({ length }, (_, i) => object(first + i, round)));
      },
    );
  await write(0, objects, 0);
  const quarter = Math.floor(objects / 4);
  for (const from of [0, quarter]) {
    const revision = await client.put("/churn", Buffer.from("1"));
    await write(from, quarter, 1);
    await client.compact(revision);
  }
  await client.put(SMALL_KEY, Buffer.from("1"));
}

/** @throws Error if the node does not have the expected number of objects. */
export async function checkObjects(client: StoreClient, objects: number): Promise<void> {
  const { count } = await client.range(OBJECTS_START, {
    rangeEnd: OBJECTS_END,
    countOnly: true,
    serializable: true,
  });
  if (Number(count) !== objects) throw new Error(`the node has ${count} of ${objects} keys`);
}
