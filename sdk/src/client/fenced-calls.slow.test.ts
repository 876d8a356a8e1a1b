// Walks the public API. Each call must either be fenced, or be listed with the reason why it is not.
import * as v from "valibot";
import { expect, it } from "vitest";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { codeOf, gate } from "../../test-support/work-recipes.ts";
import { op } from "../kv/op.ts";
import { untilAborted } from "../process/abort-listeners.ts";

const { startNode, open } = scriptedCluster();

/** Each call that creates or changes a key on the application's behalf. */
const fenced = {
  put: ({ client }, options) => client.put("/data", "1", options),
  delete: ({ client }, options) => client.delete("/existing", options),
  txn: ({ client }, options) => client.txn({ then: [op.put("/data", "1")] }, options),
  transact: ({ client }, options) => client.transact((tx) => tx.put("/data", "1"), options),
  register: ({ client }, options) => client.register("/services/db", "a:1", options),
  requestRelease: ({ client }, options) => client.requestRelease("/held", options),
  "queue.send": ({ queue }, options) => queue.send("1", options),
  "queue.discard": ({ queue }, options) => queue.discard("all", options),
  "queue.redrive": ({ queue }, options) => queue.redrive(options),
  "config.publish": ({ config }, options) => config.publish({ limit: 3 }, options),
  "config.rollback": ({ config }, options) => config.rollback(config.versions().at(-1).revision, options),
  "config.keepSchema": ({ config }, options) => config.keepSchema({ type: "object" }, options),
};

/** The other calls, by the reason why they get no implicit fence. */
const unfenced = {
  "changes no key": `
    get list listNames walk history stat watch outcome until cache config discover who leader observe fenced ids queue
    lockManager lease leases leaseStatus leaseKeys grantLease keepLeaseAlive saveLeases restoreLease renewLock
    status report survey audit logLevel timeline members addMember promoteMember updateMember replaceMember removeMember
    transferLeadership saveSnapshot raiseRevision
    queue.sendOp queue.count queue.deadLetters message.text message.json lockManager.query
    config.onChange config.onProblem config.versions config.diff config.close`,
  "takes a lock or a place of its own, which an earlier lock does not protect": `
    lock tryLock withLock runWhileLocked readLock writeLock lockAll semaphore trySemaphore lockDetached
    tryLockDetached campaign runWhileLeading barrier partitions everyCron lockManager.request
    queue.receive queue.consume`,
  "gives something up, which must work after a loss": `
    close releaseLock revokeLease lock.release leadership.resign leadership.release lease.revoke
    lease.end registration.leave worker.leave barrier.leave`,
  "is fenced by its own lock": `
    leadership.proclaim message.done message.retry fenced.put fenced.delete fenced.txn`,
  "keeps the fence of `register`, and never replaces another client's instance": "registration.update",
  "reserves numbers for all callers, which are unique whoever holds a lock": "ids.next",
  "fills a cluster that has no clients yet, and so no locks": "importBatch",
};

function methodsOf(object) {
  const names = new Set();
  for (let at = object; at !== Object.prototype; at = Object.getPrototypeOf(at)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(at))) {
      if (typeof value === "function" && name !== "constructor" && name !== "toJSON") names.add(name);
    }
  }
  return [...names];
}

async function setUp() {
  const node = await startNode();
  const client = await open(node, { onStateChange: () => undefined });
  await client.put("/existing", "1");
  await client.lock("/held");
  const queue = client.queue("/queue", { attemptsMax: 1 });
  await queue.send("dead");
  await (await queue.receive()).retry();
  const config = await client.config("/config", { limit: v.optional(v.number()) });
  await config.publish({ limit: 1 });
  await config.publish({ limit: 2 });
  return { node, client, queue, config };
}

it("accounts for every method of the client and of the handles that can write", async () => {
  const { client, queue, config } = await setUp();
  await queue.send("1");
  const lock = await client.lock("/lock");
  const handles = {
    queue,
    config,
    lock,
    message: await queue.receive(),
    fenced: client.fenced(lock),
    leadership: await client.campaign("/leader", "a"),
    lease: await client.lease(60_000),
    lockManager: client.lockManager("/locks"),
    ids: client.ids("/ids"),
    registration: await client.register("/services/db", "a:1"),
    worker: await client.partitions("/work", 1, () => undefined),
    barrier: await client.barrier("/barrier", 1),
  };
  const methods = [
    ...methodsOf(client),
    ...Object.entries(handles).flatMap(([name, handle]) =>
      methodsOf(handle).map((each) => `${name}.${each}`),
    ),
  ];
  const listed = [...Object.keys(fenced), ...Object.values(unfenced).flatMap((names) => names.match(/\S+/g))];
  expect(listed.sort()).toEqual(methods.sort());
});

it.each(Object.keys(fenced))("%s takes a fence, and gets the implicit one", async (name) => {
  const given = await setUp();
  const { node, client } = given;
  const write = async (options) => {
    const { revision } = node.store;
    const code = await codeOf(fenced[name](given, options));
    return `${code}, ${node.store.revision === revision ? "unchanged" : "changed"}`;
  };
  const lost = gate();
  const withoutContext = lost.opened.then(() => write({}));
  const seen = {};
  const running = client.withLock("/l", async (signal, lock) => {
    // Only the cluster knows of this loss at first.
    node.watches.withholdsEvents = true;
    await node.store.delete(lock.path);
    seen.implicit = await write({});
    seen.explicit = await write({ fence: lock });
    node.watches.withholdsEvents = false;
    const { sessionSignal } = client;
    await node.store.endLease(client.sessionId);
    // The lock's watch may report the loss before the client knows that its session has ended.
    node.breakSessions();
    await Promise.all([untilAborted(signal), untilAborted(sessionSignal)]);
    await client.lock("/held");
    lost.open();
    seen.withoutContext = await withoutContext;
    seen.exempt = await write({ fence: null, timeoutMs: 1_000 });
  });
  await expect(running).rejects.toBeDefined();
  expect(seen).toEqual({
    implicit: "FENCED, unchanged",
    explicit: "FENCED, unchanged",
    withoutContext: "FENCED, unchanged",
    exempt: "applied, changed",
  });
});
