import type { Metadata } from "@grpc/grpc-js";
import type { ExchangeRequest } from "@quorate/proto";

/** The final status of a call. */
export interface Status {
  readonly code: number;
  readonly details: string;
  readonly metadata: Metadata;
}

/** The server side of a call, as the client side calls it through the network. */
export interface RemoteServerCall {
  message(message: unknown): void;
  halfClosed(): void;
  reset(): void;
}

/** The client side of a call, as the server side calls it. */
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

/** A method of a service, as registered and called. */
export interface Codec {
  readonly serialize: (message: never) => Buffer;
  readonly deserialize: (bytes: Buffer) => unknown;
}

/**
 * Whether a request carries only kinds of peer messages that may be lost, duplicated or delayed: those of
 * Raft.
 */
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

/** How many large log entries a message carries. */
export function largeEntriesIn(path: string, message: unknown): number {
  if (!path.endsWith("/Exchange")) return 0;
  let large = 0;
  for (const { message: each } of (message as ExchangeRequest).messages) {
    if (each.case !== "appendEntries") continue;
    large += each.value.entries.filter(({ index }) => Number(index) % LARGE_EVERY === 0).length;
  }
  return large;
}

/** A message as text, for the trace. */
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

/** Whether a message travels as bytes. */
export function isEncoded(message: unknown): message is { readonly encoded: Buffer } {
  return typeof message === "object" && message !== null && "encoded" in message && !isMessage(message);
}

export function isMessage(message: unknown): boolean {
  return typeof message === "object" && message !== null && "$typeName" in message;
}
