import { status } from "@grpc/grpc-js";
import {
  type Event,
  Event_EventType,
  type KeyValue,
  type WatchRequest,
  type WatchResponse,
} from "#proto/etcd";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { EtcdClient, WatchStream } from "./etcd-client.ts";
import { isStaleToken } from "./etcd-connection.ts";
import type { KeyRange } from "./key-range.ts";

/** A put or delete of one etcd key. */
export interface EtcdChange {
  readonly key: Uint8Array;
  /** Undefined for a delete. */
  readonly value: Uint8Array | undefined;
  /** The lease ID; 0 for none. */
  readonly lease: bigint;
  readonly revision: number;
  /** `createRevision` and `version` are 0 for a delete. */
  readonly createRevision: number;
  readonly version: number;
}

/** A batch of complete revisions. All changes up to `revision` have been delivered. */
export interface EtcdChanges {
  readonly changes: readonly EtcdChange[];
  readonly revision: number;
}

/**
 * A progress response is trusted only after this many milliseconds without events. etcd syncs lagging watches
 * every 100 ms.
 */
const QUIET_MS = 400;

/**
 * A watch that fails over to another member.
 *
 * Invariant: every event is delivered once, regardless of earlier progress responses. etcd before 3.4.25 and
 * 3.5.8 can send progress ahead of events. A progress response is therefore trusted only when a second one
 * follows after a period without events, and the watch resumes after its last event unless etcd has compacted
 * that revision.
 */
export class EtcdWatch implements AsyncIterable<EtcdChanges> {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  /** The revision at which the watch resumes. */
  #next: number;
  /** The first progress response since the last event on this stream. */
  #unconfirmed: { readonly revision: number; readonly atMs: number } | undefined;
  /** The revision of the last progress response that was confirmed. */
  #confirmed = 0;
  #stream: WatchStream | undefined;
  #isOver = false;

  /** Watches `range`, starting at revision `from`. */
  constructor(client: EtcdClient, range: KeyRange, from: number) {
    this.#client = client;
    this.#range = range;
    this.#next = from;
  }

  /**
   * Requests a progress response. Its revision is delivered once a later request confirms it, even if no key
   * changes.
   */
  requestProgress(): void {
    const $typeName = "etcdserverpb.WatchProgressRequest";
    this.#send({ case: "progressRequest", value: { $typeName } });
  }

  end(): void {
    this.#isOver = true;
    this.#stream?.cancel();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<EtcdChanges, void, undefined> {
    const { connection } = this.#client;
    // Measure the retry timeout from the first failure, not the last response: a watch may be idle for
    // minutes.
    let failingSinceMs: number | undefined;
    while (!this.#isOver) {
      const { member } = connection;
      try {
        this.#stream = await this.#client.watch(member, this.#range);
        // Cancelling a stream emits an error even if it has no reader.
        this.#stream.on("error", () => undefined);
        if (this.#isOver) return;
        this.#unconfirmed = undefined;
        this.#begin();
        for await (const response of this.#stream as AsyncIterable<WatchResponse>) {
          if (response.canceled) {
            this.#cancelled(Number(response.compactRevision), response.cancelReason);
            break;
          }
          failingSinceMs = undefined;
          const changes = response.created ? undefined : this.#changesIn(response);
          if (changes !== undefined) yield changes;
        }
      } catch (error) {
        if (this.#isOver) return;
        if (error instanceof CommandFailure) throw error;
        failingSinceMs ??= performance.now();
        await connection.failOver(member, error, failingSinceMs);
      } finally {
        this.#stream?.cancel();
      }
    }
  }

  #changesIn({ header, events }: WatchResponse): EtcdChanges | undefined {
    const changes = events.flatMap((event) => changeOf(event) ?? []);
    // Use the last event's revision, because the header's revision may be ahead of the delivered events.
    const revision = changes.at(-1)?.revision;
    if (revision === undefined) return this.#progress(Number(header?.revision));
    this.#unconfirmed = undefined;
    if (revision < this.#next) return undefined;
    this.#next = revision + 1;
    return { changes, revision };
  }

  #progress(reported: number): EtcdChanges | undefined {
    const earlier = this.#unconfirmed;
    const atMs = performance.now();
    if (earlier !== undefined && atMs - earlier.atMs < QUIET_MS) return undefined;
    this.#unconfirmed = { revision: reported, atMs };
    if (earlier === undefined || earlier.revision < this.#next) return undefined;
    this.#confirmed = earlier.revision;
    return { changes: [], revision: earlier.revision };
  }

  /** Handles a cancellation by etcd. Throws unless the watch can resume on a new stream. */
  #cancelled(compacted: number, reason: string): void {
    if (isStaleToken(reason)) {
      throw Object.assign(new Error(reason), { code: status.UNAUTHENTICATED, details: reason });
    }
    if (compacted > this.#next && compacted <= this.#confirmed + 1) {
      this.#next = compacted;
      return;
    }
    const message =
      compacted > 0
        ? `etcd has compacted its changes since revision ${this.#next} (its history starts at ${compacted}): start again with an empty cluster, or with --force`
        : `etcd cancelled the watch: ${reason}`;
    throw new CommandFailure(exitCode.failed, message);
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
  return type === Event_EventType.DELETE ? { ...putOf(kv), value: undefined } : putOf(kv);
}

/** Converts an entry to the put that wrote it. */
export function putOf({ key, value, lease, modRevision, createRevision, version }: KeyValue): EtcdChange {
  const revisions = { revision: Number(modRevision), createRevision: Number(createRevision) };
  return { key, value, lease, ...revisions, version: Number(version) };
}
