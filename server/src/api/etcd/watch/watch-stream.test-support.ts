import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { Written } from "#proto";
import { etcdCodecOf, WatchRequestSchema, type WatchResponse, WatchResponseSchema } from "#proto/etcd";
import { WatchHub } from "../../../node/watches/watch-hub.ts";
import { type Limiter, Limiters } from "../../../operations/limits/limiters.ts";
import { LoadSource } from "../../../operations/load-source.ts";
import { partialNode } from "../../../operations/node.test-support.ts";
import { Operations } from "../../../operations/operations.ts";
import { type Change, type CommandBody, finish } from "../../../state-machine/index.ts";
import { TestMachine } from "../../../state-machine/machine.test-support.ts";
import { EncodedMessage } from "../../grpc/encoded-message.ts";
import type { SharedEncodings } from "../../grpc/shared-encodings.ts";
import { Headers } from "../header.ts";
import { EtcdWatchStream, type WatchStreamParts } from "./watch-stream.ts";

/** A response without its events. */
export type Sent = Pick<Written<WatchResponse>, "watchId" | "fragment" | "canceled" | "created"> & {
  readonly count: number;
};

/** Returns a response as its client sees it. */
export function decoded(response: Written<WatchResponse> | EncodedMessage): Written<WatchResponse> {
  return response instanceof EncodedMessage
    ? etcdCodecOf(WatchResponseSchema).decode(Buffer.concat(response.buffers))
    : response;
}

/** Creates a state machine and a watch hub that serve etcd watch streams. */
export function watchedStore() {
  const t = new TestMachine();
  const { machine } = t;
  const changes: Change[] = [];
  const hub = new WatchHub({
    isApplied: true,
    compactedRevision: 0,
    get revision() {
      return machine.revision;
    },
    changesFrom: (revision, limit, seq) =>
      changes.filter((each) => each.revision >= revision && each.seq >= seq).slice(0, limit),
    previousOf: () => undefined,
  });
  const operations = new Operations(
    partialNode({
      machine,
      watches: hub,
      hasLeaderContact: true,
      read: (done) => done(),
      afterApply: (read) => read(),
      onStop: () => () => undefined,
    }),
  );
  const headers = new Headers({ status: { id: 1, term: 1 } } as never, machine, 1);
  const run = (body: CommandBody): void => {
    t.run(body);
    changes.push(...t.applied.changes);
    finish(hub.dispatch(t.applied.changes));
  };
  const limits = { userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0 };
  const limiter = new Limiters(limits, { machine }).of("", "127.0.0.1:1");
  const encodings: SharedEncodings = new Map();
  return {
    hub,
    run,
    limiter,
    encodings,
    open: () => openStream({ operations, headers, encodings }, limiter),
  };
}

function openStream(parts: WatchStreamParts, limiter: Limiter) {
  const sent: Sent[] = [];
  const ignore = (): void => undefined;
  let isDenied = (_key: string): boolean => false;
  let recheck = ignore;
  const access = {
    source: new LoadSource("", "127.0.0.1:1"),
    isOutdated: false,
    renew() {
      this.isOutdated = false;
    },
    whileOpen(listener: () => void) {
      recheck = listener;
      return ignore;
    },
    narrowed: (spec: unknown) => spec,
    check: ({ key }: { key: string }) => (isDenied(key) ? { code: "PERMISSION_DENIED" } : undefined),
    auditDenial: ignore,
  };
  const write = (response: Written<WatchResponse> | EncodedMessage, flushed: () => void): void => {
    const { watchId, fragment, canceled, created, events } = decoded(response);
    sent.push({ watchId, fragment, canceled, created, count: events.length });
    flushed();
  };
  const call = { client: { limiter }, write, pause: ignore, resume: ignore, end: ignore };
  const stream = new EtcdWatchStream(call as never, access as never, parts);
  const request = (
    requestUnion: NonNullable<MessageInitShape<typeof WatchRequestSchema>["requestUnion"]>,
  ): void => stream.request(create(WatchRequestSchema, { requestUnion } as never));
  return {
    sent,
    stream,
    request,
    /** Watches the keys below a directory. */
    watch(directory: string, fragment = false): void {
      const [key, rangeEnd] = [Buffer.from(`${directory}/`), Buffer.from(`${directory}0`)];
      request({ case: "createRequest", value: { key, rangeEnd, fragment } });
    },
    /** Revokes the permission for watches that begin at these keys. */
    deny(keys: typeof isDenied): void {
      isDenied = keys;
      access.isOutdated = true;
      recheck();
    },
  };
}
