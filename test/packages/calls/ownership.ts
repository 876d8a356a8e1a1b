import { deepStrictEqual as equal, ok, rejects, throws } from "node:assert";
import { inspect } from "node:util";
import { eventually } from "../../eventually.ts";
import { type Context, LONG_MS } from "./context.ts";

export async function locks({ quorate, sdk }: Context): Promise<void> {
  await using lock = await quorate.lock("/locks/a");
  ok(lock.toJSON().held);
  ok(inspect(lock).startsWith("Lock {"));
  equal(await quorate.tryLock("/locks/a"), undefined);
  equal(await quorate.requestRelease("/locks/a"), true);
  await eventually(() => lock.releaseRequested.aborted, "the request for the lock");

  const fenced = quorate.fenced(lock);
  await fenced.put("/fenced", "");
  await fenced.txn({ then: [sdk.op.put("/fenced", "again")] });
  equal((await fenced.delete("/fenced")).deleted, 1);
  ok(fenced.toJSON());
  await lock.release();

  equal(await quorate.withLock("/locks/a", (_, { key }) => key), "/locks/a");
  equal(await quorate.runWhileLocked("/locks/a", (_, { key }) => key), "/locks/a");
  await (await quorate.readLock("/locks/rw")).release();
  await (await quorate.writeLock("/locks/rw")).release();

  const manager = quorate.lockManager("/locks/web");
  await manager.request("a", async (granted) => {
    ok(granted.toJSON().held);
    equal((await manager.query()).held.length, 1);
    equal((await quorate.who("/locks/web/a")).holders[0]?.token, granted.token);
  });

  await using both = await quorate.lockAll(["/locks/a", "/locks/b"]);
  ok(both.toJSON());
  await both.release();

  const detached = await quorate.lockDetached("/locks/detached", LONG_MS);
  equal(await quorate.tryLockDetached("/locks/detached", LONG_MS), undefined);
  equal(await quorate.renewLock(detached), LONG_MS);
  equal(await quorate.releaseLock(detached), true);

  const permit = await quorate.semaphore("/semaphore", 1);
  equal(await quorate.trySemaphore("/semaphore", 1), undefined);
  await permit.release();
}

/** The database is scripted, because PostgreSQL is optional. `test/gate` uses real ones. */
export async function gate({ quorate, sdk: { fenceGate, Fenced } }: Context): Promise<void> {
  await using lock = await quorate.lock("/locks/gate");
  throws(() => fenceGate.check(lock, []), Fenced);
  const statements: string[] = [];
  const database = {
    getTransactionStatus: () => "I",
    release: () => undefined,
    async query(text: string) {
      statements.push(text);
      return { rows: [{}] };
    },
  };
  await fenceGate.transaction(database, lock, async (client) => void (await client.query("SELECT 1")));
  equal(statements.slice(-3), [fenceGate.postgresql, "SELECT 1", "COMMIT"]);
}

export async function elections({ quorate }: Context): Promise<void> {
  const leadership = await quorate.campaign("/election", "ann");
  await leadership.proclaim("ben");
  equal((await quorate.leader("/election"))?.name, "ben");
  for await (const leader of quorate.observe("/election")) {
    equal(leader?.name, "ben");
    break;
  }
  await using observer = quorate.observe("/election");
  await rejects(observer.throw(new RangeError()), RangeError);
  await leadership.resign();
  equal(await quorate.runWhileLeading("/election", "ann", (_, { key }) => key), "/election");
}

export async function barriers({ quorate }: Context): Promise<void> {
  await using barrier = await quorate.barrier("/barrier", 1);
  ok(barrier.toJSON());
  await barrier.leave();
  equal(await quorate.until("/gate", (entry) => entry === undefined), undefined);
}

export async function work({ quorate }: Context): Promise<void> {
  let isWorking = false;
  await using worker = await quorate.partitions("/partitions", 1, async (signal, partition) => {
    isWorking = partition.toJSON().id === 0;
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  });
  await eventually(() => isWorking, "the partition");
  ok(worker.toJSON());
  await worker.leave();

  const ran = new AbortController();
  await quorate.everyCron("/cron", "* * * * * *", () => ran.abort(), { signal: ran.signal });
}

export async function queues({ quorate }: Context): Promise<void> {
  const queue = quorate.queue("/queue", { attemptsMax: 1 });
  await queue.send("[1]");
  await using failed = await queue.receive();
  equal([failed.text(), failed.json()], ["[1]", [1]]);
  ok(failed.toJSON() && queue.toJSON());
  await failed.retry();
  equal((await queue.count()).dead, 1);
  equal((await queue.deadLetters()).letters.length, 1);
  equal(await queue.discard([]), 0);
  equal(await queue.redrive(), 1);
  await (await queue.receive()).done();

  await quorate.txn({ then: [queue.sendOp("last")] });
  const consumed: string[] = [];
  await queue.consume((_, message) => consumed.push(message.text()), { countMax: 1 });
  equal(consumed, ["last"]);
}
