import { expect, it } from "vitest";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";

steadyClock();
const { startNode, open } = scriptedCluster();

it("an error names the call that the application made, and not the requests behind it", async () => {
  const client = await open(await startNode());
  const mail = client.queue("/mail");
  await mail.send("a");
  const [message, locks] = [await mail.receive(), await client.lockAll(["/l/a", "/l/b"])];
  const detached = await client.lockDetached("/l/c", 60_000);
  const calls = {
    put: (signal) => client.put("/a", "", { ifModRevision: 0, signal }),
    delete: (signal) => client.delete("/a", { fence: locks, signal }),
    "message.done": (signal) => message.done({ signal }),
    "queue.count": (signal) => mail.count({ signal }),
    "queue.redrive": (signal) => mail.redrive({ signal }),
    renewLock: (signal) => client.renewLock(detached, { signal }),
    releaseLock: (signal) => client.releaseLock(detached, { signal }),
    grantLease: (signal) => client.grantLease(5_000, { signal }),
  };
  for (const [name, call] of Object.entries(calls)) {
    const error = await call(AbortSignal.abort()).catch((thrown) => thrown);
    expect(error.message).toBe(`${name}: aborted before it was sent`);
    expect(error.stack).toContain(error.message);
  }
  // Like every acquisition, it names its lock.
  await expect(client.tryLock("/l/a", { signal: AbortSignal.abort() })).rejects.toThrow(/^\/l\/a: aborted/);
});

it("an error inside the function of a lock keeps the name of its own call", async () => {
  const client = await open(await startNode());
  const work = () => client.get("/a", { signal: AbortSignal.abort() });
  await expect(client.withLock("/l", work)).rejects.toThrow(/^get: aborted/);
});
