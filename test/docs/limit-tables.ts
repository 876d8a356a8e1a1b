import { configBounds } from "#common/recipes/configurations";
import { bounds as sdk } from "../../sdk/src/bounds.ts";
import { apiBounds } from "../../server/src/api/bounds.ts";
import { bounds as server } from "../../server/src/bounds.ts";
import { nodeBounds } from "../../server/src/node/bounds.ts";
import { operationBounds } from "../../server/src/operations/bounds.ts";
import type { Option } from "../../server/src/options/option.ts";
import { optionDefinitions as options } from "../../server/src/options/server-options.ts";
import {
  leaseBounds,
  QUOTA_COUNTED_KEYS_MAX,
  QUOTAS_MAX,
  RESULT_BYTES_MAX,
  SESSION_RESERVED_BYTES,
  SESSION_RESULTS_MAX,
  TXN_COMPARED_BYTES_MAX,
  TXN_DEPTH_MAX,
  TXN_KEPT_BYTES_MAX,
  TXN_PAST_BYTES_MAX,
  VERSION_OVERHEAD_BYTES,
} from "../../server/src/state-machine/limits.ts";
import { transportBounds } from "../../server/src/transport/bounds.ts";

type Unit = readonly [name: string, size: number];

const count = (value: number): string => value.toLocaleString("en-US", { maximumFractionDigits: 2 });

/** Formats a value in the first unit that it is at least as large as, or else in `smallest`. */
function scaled(value: number, units: readonly Unit[], smallest: string): string {
  const [name, size] = units.find(([, each]) => value >= each) ?? [smallest, 1];
  return `${count(value / size)} ${name}`;
}

const bytes = (value: number): string =>
  scaled(
    value,
    [
      ["GiB", 2 ** 30],
      ["MiB", 2 ** 20],
      ["KiB", 2 ** 10],
    ],
    "bytes",
  );
const time = (ms: number): string =>
  scaled(
    ms,
    [
      ["h", 3_600_000],
      ["s", 1_000],
    ],
    "ms",
  );
const years = (ms: number): string => `${Math.floor(ms / (365 * 86_400_000))} years`;
const percent = (ratio: number): string => `${Math.round(ratio * 100)}%`;

/** Returns the default of a numeric server option. */
function defaultOf(option: Option<number>): number {
  const value = Number(option.default);
  if (Number.isNaN(value)) throw new Error(`the default of "${option.help}" is not a number`);
  return value;
}

/** Returns the largest value that a numeric server option accepts. */
function maximumOf({ allowed = "", help }: Option<number>): number {
  const maximum = /^\d+ to (\d+)/.exec(allowed)?.[1];
  if (maximum === undefined) throw new Error(`"${help}" has no maximum`);
  return Number(maximum);
}

const TOO_LARGE = "`TOO_LARGE`";
const INVALID = "`INVALID_ARGUMENT`";
const OVERLOADED = "`OVERLOADED`";
const PAGED = "a partial page with `more`";

/** The rows of each table of the reference, by heading: the limit, its value, and what exceeding it does. */
export const limitTables: Readonly<Record<string, readonly (readonly [string, string, string])[]>> = {
  "Keys and requests": [
    [
      "Path",
      `${count(operationBounds.pathBytesMax)} bytes of UTF-8, ${operationBounds.pathDepthMax} segments, no control characters (C0, DEL, C1)`,
      INVALID,
    ],
    [
      "Value",
      `${bytes(server.valueBytesMax)}, or up to ${bytes(maximumOf(options.valueBytesMax))} with the leader's \`--value-bytes-max\``,
      TOO_LARGE,
    ],
    [
      "Keys, range ends and values in one request or transaction",
      `${bytes(server.requestBytesMax)}, or ${bytes(server.requestBytesMax - server.valueBytesMax)} more than a raised value limit`,
      TOO_LARGE,
    ],
    ["Encoded log entry", bytes(nodeBounds.entryBytesMax), TOO_LARGE],
    [
      "gRPC message",
      `${bytes(server.grpcMessageBytesMax)} for a request, ${bytes(server.grpcReplyBytesMax)} for a response`,
      "gRPC's `RESOURCE_EXHAUSTED`",
    ],
    ["Operations or compares in one list of a request", count(apiBounds.requestListMax), TOO_LARGE],
    [
      "Fields and list items in one request, including nested ones",
      count(apiBounds.requestFieldsMax),
      TOO_LARGE,
    ],
    [
      "Keys deleted at once, by a delete or a lease expiry",
      "unlimited",
      "reads wait until all are deleted, so delete large subtrees in parts",
    ],
  ],
  Transactions: [
    [
      "Operations in a transaction, including nested ones; the same for compares",
      `${server.txnOperationsMax}, or up to ${count(maximumOf(options.txnOperationsMax))} with the leader's \`--txn-operations-max\``,
      TOO_LARGE,
    ],
    ["Locks in one fence", count(server.fenceLocksMax), TOO_LARGE],
    ["Nesting depth", count(TXN_DEPTH_MAX), INVALID],
    ["Keys that one transaction compares and lists", count(operationBounds.txnKeysMax), TOO_LARGE],
    [
      `Keys scanned by all of a node's in-flight write transactions, except those of up to ${operationBounds.txnKeysFree} keys`,
      count(operationBounds.txnKeysMax),
      `${OVERLOADED}; the SDK retries`,
    ],
    [
      "Data that a write transaction reads at past revisions",
      bytes(TXN_PAST_BYTES_MAX),
      `${TOO_LARGE}; nothing is written`,
    ],
    [
      `Stored values that a transaction's compares read. A test for equality reads only values of the same length`,
      bytes(TXN_COMPARED_BYTES_MAX),
      `${TOO_LARGE}; nothing is written`,
    ],
    [
      `Stored values that a transaction's puts keep (\`ignore_value\`)`,
      bytes(TXN_KEPT_BYTES_MAX),
      `${TOO_LARGE}; nothing is written`,
    ],
  ],
  Responses: [
    ["Keys and directories in one `list` response", count(server.listNodesMax), PAGED],
    ["Leases in one response", count(apiBounds.listLeasesMax), PAGED],
    ["Versions in one `history` response", count(operationBounds.historyVersionsMax), PAGED],
    [
      "Entries, versions or a lease's paths in one response",
      bytes(server.responseBytesMax),
      `${PAGED}; a transaction sets \`value_omitted\``,
    ],
    [
      "Data that a read-only etcd Txn returns",
      bytes(server.unpagedResponseBytesMax),
      "an error that advises reading fewer keys",
    ],
    [
      "Response to an etcd Range",
      `${bytes(apiBounds.grpcResponseBytesMax)}, and [${bytes(server.largeResponsesBytesMax)} of memory](../etcd.md#sizes)`,
      "an error that advises reading fewer keys",
    ],
    [
      "Large etcd responses that a node is building or sending",
      bytes(server.largeResponsesBytesMax),
      "further large reads wait; `OUTCOME_UNKNOWN` for a write whose response alone is larger",
    ],
    [
      "Unread responses on one stream",
      `${bytes(server.streamUnsentBytesMax)}; ${bytes(operationBounds.streamUnsentBytesMin)} while a node's streams have ${bytes(operationBounds.streamsUnsentBytesMax)} in all. The last response may exceed it`,
      "the node stops reading the stream's requests",
    ],
    [
      "Other unread responses to reads and unary requests, per node",
      `1/${1 / server.unreadHeapShare} of the heap limit, at most ${bytes(server.unreadBytesMax)}. Once half of this budget is used, each connection gets one large response at a time. Responses of up to ${bytes(operationBounds.unreadMediumBytes)} have an additional 1/${1 / operationBounds.unreadSpareShare} of the budget`,
      `reads above ${bytes(operationBounds.streamUnsentBytesMin)} wait. A unary write uses the memory of large etcd responses, and gets \`OUTCOME_UNKNOWN\` if that is full too`,
    ],
    ["Time that a read waits for its `minRevision`", time(server.minRevisionWaitMs), "`FUTURE_REVISION`"],
  ],
  "Leases and sessions": [
    [
      "TTL of a lease or session",
      `${time(operationBounds.leaseTtlMinMs)} to ${time(operationBounds.leaseTtlMaxMs)}; ${time(operationBounds.sessionTtlDefaultMs)} by default for a session`,
      `a shorter TTL is raised; ${INVALID} for a longer one`,
    ],
    [
      "TTL through the etcd API",
      `1.5 election timeouts (2 s) to ${years(server.etcdLeaseTtlMaxMs)}`,
      "a shorter TTL is raised; a longer one is rejected",
    ],
    [
      "TTL of a put",
      `${time(operationBounds.leaseTtlMinMs)} to ${operationBounds.putTtlMaxMs / 86_400_000} days`,
      "a shorter TTL is raised; `INVALID_ARGUMENT` for a longer one",
    ],
    [
      "Leases and sessions together, without those of puts with a TTL",
      count(leaseBounds.countMax),
      "`LEASES_EXCEEDED` until some expire",
    ],
    ["Leases in one keepalive call", count(operationBounds.keepAliveLeasesMax), TOO_LARGE],
    [
      "Host name and application name of a session",
      `${count(operationBounds.clientInfoCharactersMax)} characters each`,
      "truncated",
    ],
    ["In-flight operations per session", count(apiBounds.sessionInFlightMax), OVERLOADED],
    [
      "Operations in one session message",
      `${count(apiBounds.sessionBatchOperationsMax)}; the SDK sends at most ${sdk.batchOperationsMax}`,
      `${TOO_LARGE}, and the stream is closed`,
    ],
    [
      "Results that one session retains for retries",
      `${count(SESSION_RESULTS_MAX)} and ${bytes(server.sessionResultBytesMax)}, plus a last result of up to ${bytes(RESULT_BYTES_MAX)}; each is truncated like a response`,
      "`SESSION_FULL`, which the SDK retries. An idle session releases its results by its next keepalive",
    ],
    [
      "Results that all sessions retain",
      `${bytes(leaseBounds.resultBytesMax)}, plus a last result`,
      `\`SESSION_FULL\`, except for a write that returns at most ${bytes(operationBounds.smallResultBytesMax)} in a session that retains less than ${bytes(SESSION_RESERVED_BYTES)}`,
    ],
    [
      "The same, for a write that returns values over 1 KiB",
      "a quarter of the node's free memory",
      "the same; see `quorate_session_result_bytes`",
    ],
    [
      "Later operations during which an unknown outcome can be queried",
      `${count(sdk.doubtSpanMax)}, or fewer if the retained results reach their limit`,
      "the outcome is `forgotten`",
    ],
  ],
  "History and space": [
    [
      "History for reads and watches",
      `${count(defaultOf(options.historyRevisionsKept))} revisions (\`--history-revisions-kept\`) or ${time(defaultOf(options.historyKeptMs))} (\`--history-kept-ms\`), whichever comes first; longer after a leader change`,
      "`COMPACTED`, with the oldest remaining revision",
    ],
    [
      "History when space is low",
      `half from ${percent(server.spaceTightRatio)} of the store's limit; none from ${percent(server.spaceFullRatio)}, or when it blocks a put`,
      "`COMPACTED`",
    ],
    [
      "Extra history for a paged read at a fixed revision",
      `${time(server.historyHeldMs)} after each page and ${time(server.historyHeldTotalMs)} in total, for ${nodeBounds.historyHeldMax} revisions per node`,
      "`COMPACTED`",
    ],
    [
      `Store: keys, values and ${VERSION_OVERHEAD_BYTES} bytes per version, including history and deletes`,
      `${bytes(defaultOf(options.spaceBytesMax))} (the leader's \`--space-bytes-max\`)`,
      "`SPACE_EXCEEDED` for puts",
    ],
    [
      "Free disk space on a node",
      `at least ${bytes(defaultOf(options.diskSpaceMinBytes))} (\`--disk-space-min-bytes\`)`,
      "`SPACE_EXCEEDED` for puts and new leases, while too few voters have enough",
    ],
    [
      "Memory for a node's state",
      "four fifths of the Node.js heap (`--max-old-space-size`) and of the container's memory limit",
      "as for disk space",
    ],
    [
      "Quota of a subtree",
      "as configured: keys, bytes of keys and values, or both",
      "`QUOTA_EXCEEDED`, with the path and the limit",
    ],
    ["Quotas", count(QUOTAS_MAX), INVALID],
    ["Keys in a subtree that gets its first quota", count(QUOTA_COUNTED_KEYS_MAX), INVALID],
    [
      "Log retained for lagging nodes",
      `${count(defaultOf(options.logEntriesKept))} entries (\`--log-entries-kept\`) or ${bytes(defaultOf(options.logBytesKept))} (\`--log-bytes-kept\`)`,
      "the node receives a snapshot",
    ],
  ],
  Watches: [
    [
      "Watches on one stream",
      `${count(server.watchesPerStreamMax)}; ${count(apiBounds.etcdWatchesPerStreamMax)} through the etcd API`,
      OVERLOADED,
    ],
    [
      "Events in one watch response",
      bytes(server.watchReplyBytesMax),
      "several responses; a split revision is marked `more`",
    ],
    [
      "Time that a client may leave the next 256 KiB of any response unread (over HTTP/1, about 2 MiB)",
      time(server.clientStalledMs),
      "the stream is reset, a watch or `RangeStream` only at its limit of unread responses; the SDK resumes after its last event. A stream that waits for its share of a saturated connection is kept",
    ],
    [
      "Pings that a node holds until it has a quorum",
      count(operationBounds.heldPingsMax),
      "the ping fails with `NO_QUORUM` at once, and the SDK repeats it",
    ],
    [
      "Time for a client to acknowledge an HTTP/2 ping",
      `${time(transportBounds.clientPingMs)}; ${time(transportBounds.clientQueuedPingMs)} if more than ${bytes(transportBounds.clientQueuedPingBytes)} were sent since the last ping to a proxy without flow control, such as nginx`,
      "the connection is closed",
    ],
    [
      "Events that an SDK watch buffers",
      `${count(sdk.watchBufferEventsMax)} or ${bytes(sdk.watchBufferBytesMax)}`,
      "the watch pauses, and resumes without a gap",
    ],
    ["One revision in an SDK watch", bytes(sdk.watchRevisionBytesMax), TOO_LARGE],
    ["Initial entries of an SDK watch", bytes(sdk.watchInitialBytesMax), TOO_LARGE],
    [
      "Paths that a relisting watch remembers",
      `${bytes(sdk.watchKnownBytesMax)}, about half a million keys`,
      TOO_LARGE,
    ],
    [
      "Attempts that compaction interrupts",
      `${sdk.watchRelistAttemptsMax} to read the initial entries; ${operationBounds.statAttemptsMax} for \`stat\``,
      "`COMPACTED`",
    ],
    [
      "Time without a node that serves the watch",
      `${time(sdk.watchUnservedMs)}, or \`unservedTimeoutMs\`, which may be \`Infinity\``,
      "`NO_QUORUM` or `UNAVAILABLE`",
    ],
  ],
  "SDK and recipes": [
    ["One operation", bytes(sdk.operationBytesMax), TOO_LARGE],
    [
      "Cache",
      `${count(sdk.cacheEntriesMax)} keys and ${bytes(sdk.cacheBytesMax)} by default`,
      `${TOO_LARGE}, and the cache stops`,
    ],
    [
      "Configuration",
      `${configBounds.documentsMax} documents and ${count(configBounds.jsonLengthMax)} characters of JSON`,
      TOO_LARGE,
    ],
    ["Messages in a queue", `about ${count(sdk.queueLengthMax)} by default`, "`QUOTA_EXCEEDED`"],
    ["Keys in `lockAll`", count(sdk.lockedKeysMax), TOO_LARGE],
    ["Participants in a `barrier`", count(sdk.barrierPartiesMax), INVALID],
    ["Partitions", count(sdk.partitionsMax), INVALID],
  ],
  Cluster: [
    [
      "Members, including learners",
      `${nodeBounds.membersMax}; three or five voters are usual`,
      "`MEMBERSHIP_REFUSED`",
    ],
    [
      "Writes of a node's clients in the log at a time",
      `${count(server.proposedCostMax)} small puts`,
      "further writes are queued",
    ],
    [
      "Queued requests per node",
      `${bytes(operationBounds.queuedBytesMax)}, each for ${time(operationBounds.queuedMsMax)}; up to ${time(operationBounds.queuedBehindValuesMsMax)} behind writes that read many stored values`,
      OVERLOADED,
    ],
    ["Pending reads per node", count(nodeBounds.pendingReadsMax), OVERLOADED],
    ["Proposed but uncommitted data", bytes(nodeBounds.uncommittedBytesMax), OVERLOADED],
    ["Users; roles", `${count(operationBounds.authNamesMax)} each`, TOO_LARGE],
    ["Tokens", count(operationBounds.authTokensMax), TOO_LARGE],
    ["Rules in a role", count(server.authRulesMax), TOO_LARGE],
  ],
};
