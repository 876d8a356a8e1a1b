import { deepStrictEqual as equal, ok, rejects } from "node:assert";
import { type Context, collect, LONG_MS } from "./context.ts";

export async function keys({ quorate }: Context): Promise<void> {
  const { revision } = await quorate.put("/keys/a", "[1]");
  const entry = await quorate.get("/keys/a");
  equal([entry?.text(), entry?.json()], ["[1]", [1]]);
  equal((await quorate.list("/keys")).nodes.length, 1);
  equal((await quorate.stat("/keys")).keys, 1);
  equal((await quorate.listNames("/keys")).names.length, 1);
  equal((await quorate.history("/keys/a").next()).value?.revision, revision);

  const walk = quorate.walk("/keys");
  equal((await walk.next()).value.path, "/keys/a");
  for await (const _ of quorate.walk("/keys")) break;

  await using watch = quorate.watch("/keys/a", { fromRevision: revision + 1 });
  for (const handle of [quorate, walk, watch])
    ok("toJSON" in handle && handle.toJSON instanceof Function && handle.toJSON());
  equal((await quorate.delete("/keys/a")).deleted, 1);
  for await (const event of watch) {
    equal(event.kind, "delete");
    break;
  }

  await quorate.quota.set("/keys", { keysMax: 5 });
  equal((await quorate.quota.get("/keys"))?.keysMax, 5);
  equal((await quorate.quota.list()).length, 1);
  await quorate.quota.delete("/keys");

  equal((await quorate.outcome({ sessionId: 1, sequence: 1 })).kind, "forgotten");
}

export async function transactions({ quorate, sdk: { compare, op } }: Context): Promise<void> {
  await quorate.put("/txn/a", "b");
  const text = compare.value("/txn/a");
  const compares = [text.equals("b"), text.notEquals("a"), text.lessThan("c"), text.greaterThan("a")];
  const entry = await quorate.get("/txn/a");
  ok(entry);
  for (const field of ["version", "createRevision", "modRevision"] as const) {
    const [number, actual] = [compare[field]("/txn/a"), entry[field]];
    compares.push(
      number.equals(actual),
      number.notEquals(0),
      number.lessThan(actual + 1),
      number.greaterThan(0),
    );
  }
  const { id } = await quorate.grantLease(LONG_MS);
  await quorate.put("/txn/leased", "", { lease: id });
  const lease = compare.lease("/txn/leased");
  compares.push(lease.equals(id), lease.notEquals(0), lease.lessThan(id + 1), lease.greaterThan(0));
  compares.push(compare.exists("/txn/a"), compare.missing("/txn/b"));
  const then = [
    op.get("/txn/a"),
    op.list("/txn"),
    op.put("/txn/b", ""),
    op.txn({ then: [op.delete("/txn/a")] }),
  ];
  const { succeeded, results } = await quorate.txn({ compares, then });
  equal([succeeded, results.map(({ kind }) => kind)], [true, ["get", "list", "put", "txn"]]);

  await quorate.transact(async (transaction) => {
    ok(await transaction.get("/txn/b"));
    transaction.delete("/txn/b");
    transaction.put("/txn/c", "");
    transaction.add(op.put("/txn/d", ""));
    ok(transaction.toJSON());
  });
  equal((await quorate.stat("/txn")).keys, 3);

  const ids = quorate.ids("/ids");
  equal(await ids.next(), 1);
  ok(ids.toJSON());
}

export async function leases({ quorate }: Context): Promise<void> {
  await using renewed = await quorate.lease(LONG_MS);
  ok(renewed.toJSON().held);
  await renewed.revoke();

  const { id } = await quorate.grantLease(LONG_MS);
  await quorate.put("/leased", "", { lease: id });
  equal(await quorate.keepLeaseAlive(id), LONG_MS);
  equal((await quorate.leaseStatus(id))?.keyCount, 1);
  equal(await collect(quorate.leaseKeys(id)), ["/leased"]);
  ok((await collect(quorate.leases())).some((lease) => lease.id === id));
  const saved = (await quorate.saveLeases()).find((lease) => lease.id === id);
  ok(saved);
  await quorate.restoreLease(saved);
  await quorate.revokeLease(id);
  equal(await quorate.get("/leased"), undefined);
}

export async function errors({ quorate, sdk }: Context): Promise<void> {
  await rejects(quorate.put("/late", "", { fence: { key: "/locks/none", token: 1 } }), sdk.Fenced);
  for (const Base of [sdk.QuorateError, sdk.OwnershipLost]) equal(new Base("FENCED", "").code, "FENCED");
  for (const code of Object.keys(sdk.errorDefinitions)) {
    const name = code.toLowerCase().replace(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase());
    const error: unknown = Reflect.construct(Reflect.get(sdk, name), ["a message"]);
    ok(error instanceof sdk.QuorateError);
    equal([error.name, error.code], [name, code]);
  }
}
