import { expect, it } from "vitest";
import type { Entry } from "./entry.ts";
import { KeyRecords } from "./key-records.ts";

function entryOf(key: string, revision: number, user?: string): Entry {
  const entry = {
    key,
    value: `of ${key}`,
    createRevision: revision,
    modRevision: revision,
    version: 1,
    lease: 7,
  };
  return user === undefined ? entry : { ...entry, user };
}

const noStorage = { value: () => expect.unreachable() };

it("key records are independent, and a reused slot retains nothing of the removed record", () => {
  const records = new KeyRecords();
  const expected = new Map<string, Entry>();
  for (let at = 1; at <= 3_000; at += 1) {
    const entry = entryOf(`/${at}`, at, at % 4 === 0 ? "ann" : undefined);
    records.add(entry.key).change(at, at, entry, at, -at);
    expected.set(entry.key, entry);
  }
  for (let at = 3; at <= 3_000; at += 3) {
    const record = records.at(at - 1);
    expect(record.key).toBe(`/${at}`);
    record.supersede();
    record.change(4_000, 4_000, undefined, 0, 0);
    expect([record.exists, record.existsAt(3_999), record.forgetOldest()]).toEqual([false, true, at]);
    records.delete(record);
    expected.delete(`/${at}`);
    expect(records.get(`/${at}`)).toBeUndefined();
  }
  for (let at = 1; at <= 1_100; at += 1) {
    const record = records.add(`/new/${at}`);
    expect([record.exists, record.current(noStorage), record.older]).toEqual([false, undefined, undefined]);
    const entry = entryOf(`/new/${at}`, 5_000);
    record.change(5_000, 5_000, entry, 0, 0);
    expected.set(entry.key, entry);
  }
  for (const [key, entry] of expected) expect(records.get(key)?.current(noStorage)).toEqual(entry);
  expect(records.at(3_099).key).toBe("/new/1100");
});
