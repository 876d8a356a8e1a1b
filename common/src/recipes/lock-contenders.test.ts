import { expect, it } from "vitest";
import { contendersOf, type ContenderEntry as Entry } from "./lock-contenders.ts";

function entry(path: string, createRevision: number, lease = 7): Entry {
  return { path, createRevision, lease, text: () => `at ${createRevision}` } as Entry;
}

const name = (revision: number): string => String(revision).padStart(16, "0");
const seen = (...entries: Entry[]): string[] =>
  contendersOf("/l", entries).map(({ state, token }) => `${state} ${token}`);

it("the first client in a lock's queue is listed as the holder", () => {
  const data = [entry("/l/report", 3), entry(`/l/${name(4)}`, 9), entry(`/l/${name(5)}`, 5, 0)];
  expect(seen(entry(`/l/${name(12)}`, 12), entry(`/l/${name(8)}`, 8), ...data)).toEqual([
    "holds 8",
    "waits 12",
  ]);
  expect(seen()).toEqual([]);
});

it("readers before the first writer hold a read-write lock together", () => {
  const [reader, other, writer, late] = [
    entry(`/l/read/${name(2)}`, 2),
    entry(`/l/read/${name(3)}`, 3),
    entry(`/l/write/${name(4)}`, 4),
    entry(`/l/read/${name(5)}`, 5),
  ];
  expect(seen(writer, reader, other, late)).toEqual(["holds 2", "holds 3", "waits 4", "waits 5"]);
  expect(seen(writer, late)).toEqual(["holds 4", "waits 5"]);
});

it("lists the holders and waiters of a semaphore", () => {
  expect(seen(entry(`/l/held/${name(6)}`, 6), entry(`/l/turn/${name(5)}`, 5))).toEqual([
    "waits 5",
    "holds 6",
  ]);
});

it("an etcd client is identified by its lease, as etcdctl prints it", () => {
  expect(contendersOf("/l", [entry("/l/ff", 2, 255), entry(`/l/${name(3)}`, 3)])).toMatchObject([
    { state: "holds", name: "at 2", token: 2, etcdLease: "ff" },
    { state: "waits", name: "at 3", token: 3 },
  ]);
});
