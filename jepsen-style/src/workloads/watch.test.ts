import { expect, test } from "vitest";
import type { EtcdSession } from "../apis/etcd-session.ts";
import { Interruptions } from "../apis/interruptions.ts";
import type { Store } from "../apis/store.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { watchWorkload } from "./watch.ts";

test.each([
  [[2, 3], { type: "ok", value: [["r", "k", [1, 2, 3]]] }],
  [[3], { type: "ok", value: [["r", "k", [1, 3]]] }],
  [[2], { type: "fail" }],
])("a second read reports the live events %j, unless the watch ends early", async (live, completion) => {
  let modRevision = 1;
  const store: Pick<Store, "get" | "watch"> = {
    get: async (path) => ({ path, text: "", createRevision: 1, modRevision }),
    async *watch({ path }) {
      const replayed = Array.from({ length: modRevision }, (_, at) => at + 1);
      for (const revision of [...replayed, ...live]) yield { path, revision, text: String(revision) };
    },
  };
  const session = { store } as EtcdSession;
  const context = { timeoutMs: 60_000, interruptions: new Interruptions(undefined), random: seededRandom(1) };
  const read = () => watchWorkload.etcdClient?.(session, { f: "txn", value: [["r", "k", null]] }, context);
  await read();
  modRevision = 3;
  expect(await read()).toMatchObject(completion);
});
