import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

/**
 * The default range is below the ephemeral ports (32,768 up): an outgoing connection could otherwise take a
 * node's port before the node listens, or while it is stopped.
 */
const PORT_MIN = 20_000;
const PORT_MAX = 32_000;
/** Maximum attempts to find free ports, far more than normal collisions require. */
const ATTEMPTS_MAX = 1_000;

/**
 * Returns `count` different local ports that nothing listens on. The ports are not reserved.
 *
 * @param draw Picks the next candidate, given the default range from `min` to below `max`.
 */
export async function freePorts(
  count: number,
  draw: (min: number, max: number) => number = randomInt,
): Promise<number[]> {
  const ports = new Set<number>();
  let cause: unknown;
  for (let attempt = 0; ports.size < count; attempt++) {
    if (attempt === ATTEMPTS_MAX) throw new Error(`could not find ${count} free ports`, { cause });
    const port = draw(PORT_MIN, PORT_MAX);
    const server = createServer().listen(port, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch (error) {
      cause = error;
      continue;
    }
    await once(server.close(), "close");
    ports.add(port);
  }
  return [...ports];
}
