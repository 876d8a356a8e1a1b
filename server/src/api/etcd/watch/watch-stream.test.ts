import { create } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import type { Written } from "#proto";
import { WatchCreateRequestSchema, type WatchRequest, type WatchResponse } from "#proto/etcd";
import { eventuallyPasses } from "../../../../../test/eventually.ts";
import { Sweeps } from "../../../node/watches/sweeps.ts";
import type { WatchSink, WatchSpec } from "../../../node/watches/watch.ts";
import { unlimited } from "../../../operations/limits/limiters.ts";
import { LoadSource } from "../../../operations/load-source.ts";
import { type OperatedNode, Operations } from "../../../operations/operations.ts";
import type { WatchAccess } from "../../../operations/watches/watch-access.ts";
import type { Change } from "../../../state-machine/index.ts";
import { Headers } from "../header.ts";
import { decoded } from "./watch-stream.test-support.ts";
import { EtcdWatchStream } from "./watch-stream.ts";

const megabyte = "x".repeat(1_048_576);

/** Opens a stream with one watch. Returns the sent responses and the watch's sink. */
async function openWatch(request: object = {}) {
  const sent: Written<WatchResponse>[] = [];
  let sink: WatchSink | undefined;
  let watched: WatchSpec | undefined;
  const synced: { revision: number | undefined } = { revision: undefined };
  const machine = { isApplied: true, revision: 5, compactedRevision: 0, historyId: "1" };
  const node = {
    machine,
    status: { id: 1, term: 1 },
    hasLeaderContact: true,
    afterApply: (read: () => void) => read(),
    onStop: () => () => undefined,
    read: (fresh: () => void) => fresh(),
    watches: {
      add: (spec: WatchSpec, _next: number, to: WatchSink) => {
        watched = spec;
        sink = to;
        return {};
      },
      sweeps: new Sweeps(),
      drained: () => undefined,
      remove: () => undefined,
      syncedRevision: () => synced.revision,
    },
  } as unknown as OperatedNode & ConstructorParameters<typeof Headers>[0];
  const access = {
    source: new LoadSource("", "127.0.0.1:1"),
    whileOpen: () => () => undefined,
    check: () => undefined,
    narrowed: (spec: unknown) => spec,
    auditDenial: () => undefined,
  };
  const stream = new EtcdWatchStream(
    {
      write: (answer, read) => {
        sent.push(decoded(answer));
        read();
      },
      client: { limiter: unlimited } as never,
      caller: {} as never,
      pause: () => undefined,
      resume: () => undefined,
      end: () => undefined,
    },
    access as unknown as WatchAccess,
    { operations: new Operations(node), headers: new Headers(node, machine, 1), encodings: new Map() },
  );
  const value = create(WatchCreateRequestSchema, { key: Buffer.from("/a"), ...request });
  stream.request({ requestUnion: { case: "createRequest", value } } as unknown as WatchRequest);
  await new Promise((resolve) => setImmediate(resolve));
  if (sink === undefined) throw new Error("nothing is watched");
  return { sink, sent, watched, synced, stream };
}

function change(value: string, seq = 100): Change {
  const entry = { key: "/a", value, createRevision: 6, modRevision: 6, version: 1, lease: 0 };
  return { seq, key: "/a", revision: 6, entry, previous: undefined } as unknown as Change;
}

it("a watch honours its request options, and gets previous values only on request", async () => {
  const noPuts = await openWatch({ filters: [0] });
  expect(noPuts.watched).toMatchObject({ puts: false, deletes: true, previous: false });
  const deleted = { ...change("1"), entry: undefined, previous: change("1").entry };
  noPuts.sink.events([deleted], 6, false, 0);
  expect(noPuts.sent.at(-1)).toMatchObject({
    events: [{ type: 1, kv: { key: "/a", modRevision: 6, value: "" } }],
  });
  expect(noPuts.sent.at(-1)).not.toHaveProperty("events.0.prevKv");
  expect((await openWatch({ key: Buffer.alloc(0) })).watched).toEqual(
    (await openWatch({ key: Buffer.alloc(1) })).watched,
  );
  const { sink, sent } = await openWatch({ prevKv: true });
  sink.events([deleted], 6, false, 0);
  expect(sent.at(-1)).toMatchObject({ events: [{ prevKv: { value: "1" } }] });
});

it("a request for progress is answered once no watch of the stream lags", async () => {
  const { sent, stream, synced } = await openWatch();
  stream.request({ requestUnion: { case: "progressRequest", value: {} } } as unknown as WatchRequest);
  await new Promise((resolve) => setTimeout(resolve, 60));
  expect(sent).toHaveLength(1);
  synced.revision = 5;
  await eventuallyPasses(() => expect(sent).toHaveLength(2));
  expect(sent[1]).toMatchObject({ watchId: -1n, header: { revision: 5 }, events: [] });
  stream.closed();
});

it("a watch receives a revision in one response, even if the hub delivers it in parts", async () => {
  const { sink, sent } = await openWatch();
  for (let part = 0; part < 3; part += 1) sink.events([change(megabyte, part)], 5, true, 3 - part);
  expect(sent).toHaveLength(1);
  sink.events([change("1")], 6, false, 0);
  const [, whole] = sent;
  expect(whole).toMatchObject({ header: { revision: 6n }, fragment: false });
  expect(whole?.events).toHaveLength(4);
});

it("a watch is cancelled with a reason if a revision is too large for one response", async () => {
  const { sink, sent } = await openWatch();
  for (let part = 0; part < 65; part += 1) sink.events([change(megabyte, part)], 5, true, 65 - part);
  const cancelReason =
    "etcdserver: revision 6 has more than 67108864 bytes of changes: watch from it with fragments";
  expect(sent.slice(1)).toMatchObject([{ canceled: true, cancelReason }]);
});
