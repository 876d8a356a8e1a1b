import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { freePorts as findFreePorts } from "#testing/network";

/**
 * The range of ports for tests. It is below the ports of `quorate dev --port 0` and of outgoing connections,
 * which could take a node's port while it is unbound. It is above 10,080, the highest port that the Fetch
 * standard blocks.
 */
const PORT_MIN = 10_112;
const PORT_MAX = 19_968;
/** Number of ports in a block. Each block is reserved for one test worker process. */
const BLOCK_PORTS = 64;
/** Maximum number of concurrent test files. Must be at least the worker count in vitest.config.ts. */
const WORKERS_MAX = 4;
/** Maximum number of ports to try. Far more than are normally in use on a machine. */
const ATTEMPTS_MAX = 10_000;
/** After this many further ports, a port may be given again. Its test has ended by then. */
const GIVEN_MAX = 2_000;

/**
 * Returns whether this process may use the ports from `first` to `last`. Each test worker has its own port
 * blocks, because nothing else reserves a port before its server binds it or while that server is down.
 */
export function areOwnPorts(first: number, last = first): boolean {
  const worker = Number(process.env.VITEST_POOL_ID ?? 1);
  const block = Math.floor(first / BLOCK_PORTS);
  return block === Math.floor(last / BLOCK_PORTS) && block % WORKERS_MAX === worker % WORKERS_MAX;
}

/**
 * Ports already allocated. Prevents concurrent tests in one file from getting a port that another has been
 * given but has not bound yet.
 */
const given: number[] = [];

/** Picks free ports from this worker's blocks, at random to avoid collisions with concurrent test runs. */
export function freePorts(count: number): Promise<number[]> {
  return findFreePorts(count, drawOwnPort);
}

/**
 * Picks one such port. A port that the kernel chooses is not safe for a server that stops or that counts its
 * connections: the next one may go to another test file, while a client of this one is still dialling it.
 */
export async function unusedPort(): Promise<number> {
  const [port] = await freePorts(1);
  assert(port !== undefined);
  return port;
}

function drawOwnPort(): number {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const port = randomInt(PORT_MIN, PORT_MAX);
    if (!areOwnPorts(port) || given.includes(port)) continue;
    given.push(port);
    if (given.length > GIVEN_MAX) given.shift();
    return port;
  }
  throw new Error(`this process has used up its ports between ${PORT_MIN} and ${PORT_MAX}`);
}
