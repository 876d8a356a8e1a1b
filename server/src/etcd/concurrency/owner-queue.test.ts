import { expect, it } from "vitest";
import { unlimited } from "../../operations/limits/limiters.js";
import { RequestClient } from "../../operations/origin.js";
import type { Entry, Txn } from "../../state-machine/index.js";
import { OwnerQueue, type OwnerQueueParts } from "./owner-queue.js";

const client = new RequestClient("", "127.0.0.1:1", unlimited);

function entryOf(lease: number, createRevision: number): Entry {
  return {
    key: `/lock/${lease}`,
    value: "a",
    createRevision,
    modRevision: createRevision,
    version: 1,
    lease,
  };
}

/** A store at revision 100 with these entries. Whoever watches it is told that the first of them is gone. */
function storeWith(entries: Entry[]) {
  const watchedFrom: number[] = [];
  const txns: Txn[] = [];
  const read = (
    _origin: unknown,
    { key, end }: { key: string; end?: string },
    done: (found: object) => void,
  ) => {
    const found = entries.filter((entry) => (end === undefined ? entry.key === key : true));
    done({ kind: "range", revision: 100, entries: found.map((entry) => ({ entry })) });
  };
  const parts = {
    node: {
      watches: {
        add: (_spec: unknown, from: number, sink: { events: () => void }) => {
          watchedFrom.push(from);
          entries.shift();
          setImmediate(() => sink.events());
        },
        remove: () => undefined,
      },
    },
    operations: {
      read,
      readWhole: read,
      change: (_origin: unknown, txn: Txn, done: (result: object) => void) => {
        txns.push(txn);
        done({ kind: "txn", succeeded: false, revision: 100, results: [] });
      },
    },
  } as unknown as OwnerQueueParts;
  return { queue: new OwnerQueue(parts), watchedFrom, txns };
}

it("waits from the revision that it has read, since the owner's may be compacted", async () => {
  const { queue, watchedFrom } = storeWith([entryOf(1, 5), entryOf(2, 50)]);
  expect(await queue.acquire("/lock", 2, "a", client)).toEqual(entryOf(2, 50));
  expect(watchedFrom).toEqual([101]);
});

it("changes the value of a lease that is in the queue already", async () => {
  const { queue, txns } = storeWith([entryOf(2, 50)]);
  await queue.acquire("/lock", 2, "b", client);
  expect(txns.map(({ then }) => then)).toMatchObject([[{ value: "b" }], [{ value: "b" }]]);
  txns.length = 0;
  await queue.acquire("/lock", 2, "a", client);
  expect(txns).toHaveLength(1);
});
