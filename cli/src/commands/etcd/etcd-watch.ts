import { status } from "@grpc/grpc-js";
import { type Event, Event_EventType, type WatchRequest, type WatchResponse } from "@quorate/proto/etcd";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { type EtcdClient, isInvalidToken, type WatchStream } from "./etcd-client.js";
import type { KeyRange } from "./key-range.js";

/** A change of one key of etcd. */
export interface EtcdChange {
  readonly key: Uint8Array;
  /** Undefined for a delete. */
  readonly value: Uint8Array | undefined;
  /** 0 for none. */
  readonly lease: bigint;
  readonly revision: number;
}

/** Whole revisions: everything up to `revision` has been told. */
export interface EtcdChanges {
  readonly changes: readonly EtcdChange[];
  readonly revision: number;
}

/** A watch that goes on at another node when its own is gone, and tells each revision once. */
export class EtcdWatch implements AsyncIterable<EtcdChanges> {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  #next: number;
  #stream: WatchStream | undefined;
  #isOver = false;

  /** Tells the changes from the revision `from` on. */
  constructor(client: EtcdClient, range: KeyRange, from: number) {
    this.#client = client;
    this.#range = range;
    this.#next = from;
  }

  /** Has the present revision told soon, even if nothing changes. */
  askProgress(): void {
    const $typeName = "etcdserverpb.WatchProgressRequest";
    this.#send({ case: "progressRequest", value: { $typeName } });
  }

  end(): void {
    this.#isOver = true;
    this.#stream?.cancel();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<EtcdChanges, void, undefined> {
    // Not the time of the last answer: a watch may be quiet for minutes.
    let failingSinceMs: number | undefined;
    while (!this.#isOver) {
      try {
        this.#stream = await this.#client.watch();
        // Whoever cancels a stream is told so once more, when nobody reads it.
        this.#stream.on("error", () => undefined);
        this.#begin();
        for await (const answer of this.#stream as AsyncIterable<WatchResponse>) {
          const told = this.#told(answer);
          failingSinceMs = undefined;
          if (told !== undefined) yield told;
        }
      } catch (error) {
        if (this.#isOver) return;
        if (error instanceof CommandFailure) throw error;
        failingSinceMs ??= performance.now();
        await this.#client.otherNode(error, failingSinceMs);
      } finally {
        this.#stream?.cancel();
      }
    }
  }

  #told({
    header,
    created,
    canceled,
    compactRevision,
    cancelReason,
    events,
  }: WatchResponse): EtcdChanges | undefined {
    if (canceled) throw this.#cancelled(Number(compactRevision), cancelReason);
    if (created) return undefined;
    const changes = events.flatMap((event) => changeOf(event) ?? []);
    // An answer with events may be older than its header says.
    const revision = changes.at(-1)?.revision ?? Number(header?.revision);
    if (revision < this.#next) return undefined;
    this.#next = revision + 1;
    return { changes, revision };
  }

  #cancelled(compacted: number, reason: string): Error {
    // A token that has expired shows only when the watch is made again; the client gets a new one.
    const refusal = { code: status.UNAUTHENTICATED, details: reason };
    if (isInvalidToken(refusal)) return Object.assign(new Error(reason), refusal);
    const message =
      compacted > 0
        ? `etcd has compacted its changes since revision ${this.#next} (now from ${compacted} on): begin again with --force`
        : `etcd ended the watch: ${reason}`;
    return new CommandFailure(exitCode.failed, message);
  }

  #begin(): void {
    const { key, end } = this.#range;
    this.#send({
      case: "createRequest",
      value: {
        $typeName: "etcdserverpb.WatchCreateRequest",
        key,
        rangeEnd: end,
        startRevision: BigInt(this.#next),
        progressNotify: true,
        filters: [],
        prevKv: false,
        watchId: 0n,
        fragment: false,
      },
    });
  }

  #send(requestUnion: WatchRequest["requestUnion"]): void {
    if (this.#stream?.writable === true)
      this.#stream.write({ $typeName: "etcdserverpb.WatchRequest", requestUnion });
  }
}

function changeOf({ type, kv }: Event): EtcdChange | undefined {
  if (kv === undefined) return undefined;
  const value = type === Event_EventType.DELETE ? undefined : kv.value;
  return { key: kv.key, value, lease: kv.lease, revision: Number(kv.modRevision) };
}
