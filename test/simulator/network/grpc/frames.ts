import type { Metadata } from "@grpc/grpc-js";
import type { ExchangeRequest } from "#proto";

/** The final status of a call. */
export interface Status {
  readonly code: number;
  readonly details: string;
  readonly metadata: Metadata;
}

/** The server side of a call, which the client side invokes over the simulated network. */
export interface RemoteServerCall {
  message(message: unknown): void;
  halfClosed(): void;
  reset(): void;
}

/** The client side of a call, which the server side invokes over the simulated network. */
export interface RemoteClientCall {
  /** Whether new messages wait until the client reads them. */
  readonly isSlow: boolean;
  initial(metadata: Metadata): void;
  /** `taken` is called when the client reads the message. */
  message(message: unknown, taken: () => void): void;
  trailers(status: Status): void;
}

/** Number of unsent messages at which a stream signals backpressure. */
export const HELD_MESSAGES_MAX = 16;

/** Serializes and deserializes the messages of a service method. */
export interface Codec {
  readonly serialize: (message: never) => Buffer;
  readonly deserialize: (bytes: Buffer) => unknown;
}

/** Returns whether a request contains only Raft messages, which may be lost, duplicated or delayed. */
export function isLossy(path: string, message: unknown): boolean {
  if (!path.endsWith("/Exchange")) return false;
  const { messages } = message as { messages: readonly { message: { case: string | undefined } }[] };
  return messages.every(({ message: { case: kind } }) => kind !== undefined && raftKinds.has(kind));
}

const raftKinds = new Set([
  "appendEntries",
  "appendEntriesResult",
  "heartbeat",
  "heartbeatResult",
  "requestVote",
  "requestVoteResult",
  "readIndex",
  "readIndexResult",
  "timeoutNow",
]);

/** Every Nth log entry counts as large. The choice must be the same for all followers. */
const LARGE_EVERY = 8;

/** Counts the large log entries in a message. */
export function largeEntriesIn(path: string, message: unknown): number {
  if (!path.endsWith("/Exchange")) return 0;
  let large = 0;
  for (const { message: each } of (message as ExchangeRequest).messages) {
    if (each.case !== "appendEntries") continue;
    large += each.value.entries.filter(({ index }) => Number(index) % LARGE_EVERY === 0).length;
  }
  return large;
}

/** Formats a message for the trace. */
export function describe(message: unknown): string {
  return JSON.stringify(message, (key, value: unknown) => {
    if (key === "$typeName") return undefined;
    if (typeof value === "bigint") return Number(value);
    if (value instanceof Uint8Array)
      return value.length > 48 ? `${value.length} bytes` : Buffer.from(value).toString("latin1");
    return value;
  })?.slice(0, DESCRIBED_MAX);
}

const DESCRIBED_MAX = 400;

/** Returns whether a message is sent in encoded form. */
export function isEncoded(message: unknown): message is { readonly encoded: Buffer } {
  return typeof message === "object" && message !== null && "encoded" in message && !isMessage(message);
}

export function isMessage(message: unknown): boolean {
  return typeof message === "object" && message !== null && "$typeName" in message;
}
