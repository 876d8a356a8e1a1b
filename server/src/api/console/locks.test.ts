import { expect, it } from "vitest";
import { finderOf } from "./finder.test-support.ts";
import { locks } from "./locks.ts";
import { entryAt } from "./reader.test-support.ts";

/** The entry that joined a queue at `revision`. */
const queued = (queue, revision, lease = revision) =>
  entryAt(`${queue}/${String(revision).padStart(16, "0")}`, { createRevision: revision, lease });
const many = (count, make) => Array.from({ length: count }, (_, at) => make(at + 1));

async function listed(entries, options) {
  const finder = finderOf(entries, options);
  return { paths: (await locks(finder)).map(({ path }) => path).sort(), isAll: finder.isAll };
}
const all = (entries) => ({ paths: entries.map(({ key }) => key).sort(), isAll: true });

it("finds every kind of lock behind thousands of other leases and leased keys, but no claim on a message", async () => {
  const holder = queued("/mutex", 9_001);
  const wanted = [
    ...[holder, entryAt(`${holder.key}/release`, { lease: 9_001 })],
    ...[queued("/rw/read", 9_002), queued("/rw/write", 9_003), queued("/work/partitions/3", 9_004)],
    ...[entryAt("/etcd/ffff", { lease: 0xffff }), queued("/z/last", 9_005, 5_000)],
  ];
  const others = [
    ...many(2_500, (at) => entryAt(`/expiring/n${at}`, { lease: at })),
    ...many(4_500, (at) => entryAt(`/session/n${at}`, { lease: 5_000 })),
    queued("/q/messages/ready-9/0000000000000004/claim", 9_006),
    queued("/items", 9_007, 0),
  ];
  expect(await listed([...others, ...wanted])).toEqual(all(wanted));
});

it("omits the locks that the user may not read", async () => {
  const own = queued("/shop/lock", 1);
  const may = (_right, { key }) => key.startsWith("/shop");
  expect(await listed([own, queued("/bank/lock", 2)], { may })).toEqual(all([own]));
});

it("says that it has omitted locks, and finds a lock by its path", async () => {
  const thousands = many(1_100, (at) => queued(`/l/${at}`, at));
  expect(await listed(thousands)).toMatchObject({ isAll: false });
  expect(await listed(thousands, { path: "/l/1100" })).toEqual(all([thousands[1_099]]));
});

it("reads a long queue whole, also of etcd clients, or leaves the lock out", async () => {
  const ofEtcd = many(1_100, (at) => entryAt(`/l/${at.toString(16)}`, { lease: at }));
  const long = [...many(1_100, (at) => queued("/l", 2_000 + at)), ...ofEtcd];
  expect(await listed(long)).toEqual(all(long));
  expect(await listed(many(12_000, (at) => queued("/l", at)))).toEqual({ paths: [], isAll: false });
});

it("shows the locks of sessions before those of other leases", async () => {
  const late = queued("/z", 5_000);
  const { paths } = await listed([...many(1_100, (at) => queued(`/l/${at}`, at)), late], {
    isSession: (id) => id === 5_000,
  });
  expect(paths).toContain(late.key);
});

it("finds a user's lock behind more leases of others than are scanned", async () => {
  const own = queued("/shop/lock", 200_000);
  const others = many(101_000, (at) => entryAt(`/bank/n${at}`, { lease: at }));
  expect(await listed([...others, own], { may: (_right, { key }) => key.startsWith("/shop") })).toEqual(
    all([own]),
  );
});

it("says that it has omitted a lock with a denied part, or beyond the user's rate limit", async () => {
  const held = [queued("/a", 1), queued("/b", 2)];
  const may = (_right, { key, recursive }) => !(recursive && key === "/b");
  for (const options of [{ may }, { listsMax: 1 }])
    expect(await listed(held, options)).toEqual({ paths: [held[0].key], isAll: false });
});

it("does not show a writer as the holder when the search stopped before its readers", async () => {
  const [reader, writer] = [queued("/a/read", 1, 9_000), queued("/a/write", 2, 1)];
  const { paths } = await listed([reader, writer, ...many(1_100, (at) => queued(`/l/${at}`, at + 2))]);
  expect(paths).toEqual(expect.arrayContaining([reader.key, writer.key]));
});
