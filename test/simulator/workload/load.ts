import { connect, type Quorate } from "#sdk";
import type { ClientContext } from "./client.ts";

/** Mean interval between a client's puts to one node, short enough for several per heartbeat. */
const PUT_PAUSE_MS = 20;
/**
 * Mean milliseconds between reads at each node. Reads are rare so that read-index messages cannot mask
 * missing heartbeats.
 */
const READ_PAUSE_MS = 3_000;

/**
 * Sends several puts per heartbeat to every node, and an occasional read, to starve any code that waits for
 * an idle moment. The clients have no session and stay with their node, so followers forward proposals too.
 */
export async function runLoad(context: ClientContext): Promise<void> {
  const { endpoints, recorder } = context;
  const options = { session: false, requestTimeoutMs: 4_000, followLeader: false } as const;
  const clients = await Promise.all(endpoints.map((endpoint) => connect([endpoint], options)));
  const loops = clients.flatMap((quorate, node) => {
    const path = `/load/${recorder.client}-${node}`;
    return [putOften(context, quorate, path), readSeldom(context, quorate, path)];
  });
  await Promise.all(loops);
  await Promise.all(clients.map((quorate) => quorate.close()));
}

async function putOften(context: ClientContext, quorate: Quorate, path: string): Promise<void> {
  const { recorder, random, stopping, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(PUT_PAUSE_MS));
    if (stopping()) return;
    const value = recorder.freshValue();
    const answer = await recorder.call({ f: "put", path, value, fence: undefined }, async () => {
      const { revision } = await quorate.put(path, value);
      return { f: "put", revision, previous: undefined };
    });
    // Back off after a failure, to avoid flooding a node that fails immediately.
    if (answer === undefined) await sleep(random.between(100, 300));
  }
}

async function readSeldom(context: ClientContext, quorate: Quorate, path: string): Promise<void> {
  const { recorder, random, stopping, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(READ_PAUSE_MS));
    if (stopping()) return;
    await recorder.call({ f: "get", path, serializable: undefined, revision: 0 }, async () => {
      const entry = await quorate.get(path);
      return { f: "get", entry, revision: undefined };
    });
  }
}
