import { EventKind, grpcServiceDefinition, type HistoryResponse, KVService } from "#proto";
import { bounds } from "../bounds.ts";
import type { UnaryCalls } from "../calls/unary-runner.ts";
import { traffic } from "../connection/traffic.ts";
import { Compacted, Internal } from "../errors/quorate-error.ts";
import type { CallOptions } from "../process/call-options.ts";
import { interruptible } from "../process/interruptible-generator.ts";
import { Entry, timeOf } from "./entry.ts";
import { int64, wirePath } from "./request.ts";

const service = grpcServiceDefinition(KVService);

/** Options of `history`. */
export interface HistoryOptions extends CallOptions {
  /** The first revision to return. Default: the oldest that has not been compacted. */
  readonly fromRevision?: number | undefined;
  /** The last revision to return. Default: the current revision when the iteration starts. */
  readonly toRevision?: number | undefined;
  /**
   * The history ID that these revisions belong to. The call throws HistoryChanged if the cluster has a
   * different one.
   */
  readonly history?: string | undefined;
}

/** One change of a key. See Entry for its `user` and `timeMs`. */
export type Version = {
  readonly revision: number;
  readonly user: string;
  readonly timeMs: number | undefined;
} & ({ readonly kind: "put"; readonly entry: Entry } | { readonly kind: "delete" });

/** Reads the changes of a key, oldest first, fetching each page only when it is needed. */
export function readHistory(
  unary: UnaryCalls,
  path: string,
  options: HistoryOptions,
): AsyncGenerator<Version, void, undefined> {
  return interruptible((signal) => readVersions(unary, path, { ...options, signal }), options.signal);
}

async function* readVersions(
  unary: UnaryCalls,
  path: string,
  options: HistoryOptions,
): AsyncGenerator<Version, void, undefined> {
  let from = int64("fromRevision", options.fromRevision);
  let to = int64("toRevision", options.toRevision);
  for (;;) {
    const page = await readPage(unary, path, from, to, options);
    for (const event of page.events) yield versionOf(event);
    const last = page.events.at(-1)?.entry?.modRevision;
    if (!page.more || last === undefined) return;
    from = last + 1n;
    // Pin the end revision, to exclude writes made during pagination.
    if (to === 0n) to = page.revision;
    if (from > to) return;
  }
}

async function readPage(
  unary: UnaryCalls,
  path: string,
  fromRevision: bigint,
  toRevision: bigint,
  options: HistoryOptions,
): Promise<HistoryResponse> {
  try {
    return await unary.call(
      {
        method: service.history,
        request: {
          $typeName: "quorate.v1.HistoryRequest",
          path: wirePath(path),
          fromRevision,
          toRevision,
          limit: BigInt(bounds.listPageNodes),
        },
        mutation: false,
        needsQuorum: true,
        traffic: traffic.bulkCalls,
      },
      options,
    );
  } catch (cause) {
    if (!(cause instanceof Compacted)) throw cause;
    throw new Compacted(
      `history ${path}: changes before revision ${cause.revision} were compacted: ${cause.message}`,
      cause.revision,
      { cause },
    );
  }
}

function versionOf({ kind, entry }: HistoryResponse["events"][number]): Version {
  if (entry === undefined) throw new Internal("a version in the server's response has no entry");
  const change = { revision: Number(entry.modRevision), user: entry.user, timeMs: timeOf(entry) };
  return kind === EventKind.DELETE
    ? { kind: "delete", ...change }
    : { kind: "put", ...change, entry: new Entry(entry) };
}
