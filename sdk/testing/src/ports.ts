import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

/**
 * Below the ports that systems give to outgoing connections (32,768 up), one of which could take a node's
 * port before the node listens, or while it is stopped.
 */
const PORT_MIN = 20_000;
const PORT_MAX = 32_000;
/** Far more than ports in use could explain. */
const FAILURES_MAX = 100;

/** Returns `count` distinct free local ports. */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  for (let failures = 0; ports.size < count; ) {
    const port = randomInt(PORT_MIN, PORT_MAX);
    const server = createServer().listen(port, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch (error) {
      failures += 1;
      if (failures === FAILURES_MAX) throw error;
      continue;
    }
    await once(server.close(), "close");
    ports.add(port);
  }
  return [...ports];
}
