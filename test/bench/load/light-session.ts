import { readFileSync } from "node:fs";
import { type ClientHttp2Stream, connect } from "node:http2";
import { create } from "@bufbuild/protobuf";
import {
  ErrorCode,
  grpcServiceDefinition,
  KeepAliveRequestSchema,
  type Operation,
  type OperationResult,
  RevokeRequestSchema,
  type SessionReply,
  type SessionRequest,
  SessionRequestSchema,
  SessionService,
} from "#proto";
import { framed, MESSAGE_HEAD } from "./framing.ts";
import { forEach } from "./loop.ts";
import { type Access, tokenHeader } from "./scenario.ts";

const method = grpcServiceDefinition(SessionService).connect;
const HEADERS = { ":method": "POST", ":path": method.path, "content-type": "application/grpc" };
/** The longest pause before a reconnect or a retry, in milliseconds. */
const PAUSE_MS = 500;
const RETRIED = new Set<ErrorCode>([ErrorCode.NO_QUORUM, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.UNAVAILABLE]);
/** Number of sessions opened concurrently. */
const OPENING = 16;

type Request = Operation["operation"];

interface Pending {
  readonly operation: Operation;
  readonly done: (succeeded: boolean) => void;
}

/**
 * A lightweight session with the default TTL and a dedicated connection. It uses far less CPU than the SDK,
 * so thousands of clients can share a machine with the servers. It sends keepalives, and resumes on another
 * node if its stream breaks.
 */
export class LightSession {
  id = 0n;
  readonly #endpoints: readonly string[];
  readonly #access: Access | undefined;
  readonly #pending = new Map<bigint, Pending>();
  #unsent: Operation[] = [];
  #stream: ClientHttp2Stream | undefined;
  #nextSequence = 1n;
  #lowestPending = 1n;
  #isExpired = false;
  readonly #opened: () => void;

  private constructor(
    endpoints: readonly string[],
    access: Access | undefined,
    opened: (session: LightSession) => void,
  ) {
    this.#endpoints = endpoints;
    this.#access = access;
    this.#opened = () => opened(this);
    this.#dial(undefined);
  }

  /** Opens a session on a random node. Its connection lasts as long as the process. */
  static open(endpoints: readonly string[], access?: Access): Promise<LightSession> {
    return new Promise((resolve) => new LightSession(endpoints, access, resolve));
  }

  get inFlight(): number {
    return this.#pending.size;
  }

  /** Sends an operation, retrying after a failover. Resolves to true if it succeeded. */
  run(request: Request): Promise<boolean> {
    if (this.#isExpired) return Promise.resolve(false);
    return new Promise((done) => {
      const sequence = this.#nextSequence++;
      const operation: Operation = { $typeName: "quorate.v1.Operation", sequence, operation: request };
      this.#pending.set(sequence, { operation, done });
      this.#send(operation);
    });
  }

  /** Ends the session. */
  async revoke(): Promise<void> {
    await this.run({ case: "revoke", value: create(RevokeRequestSchema, { leaseId: this.id }) });
  }

  #send(operation: Operation): void {
    if (this.#unsent.push(operation) === 1) process.nextTick(() => this.#flush());
  }

  #flush(): void {
    while (this.#lowestPending < this.#nextSequence && !this.#pending.has(this.#lowestPending))
      this.#lowestPending++;
    const request: SessionRequest = {
      $typeName: "quorate.v1.SessionRequest",
      lowestPending: this.#lowestPending,
      operations: this.#unsent,
      close: false,
    };
    this.#unsent = [];
    this.#stream?.write(framed(method.requestSerialize(request)));
  }

  #dial(avoided: string | undefined): void {
    const others = this.#endpoints.filter((each) => each !== avoided);
    const endpoint = others[Math.floor(Math.random() * others.length)] ?? avoided;
    const access = this.#access;
    const connection =
      access === undefined
        ? connect(`http://${endpoint}`)
        : connect(`https://${endpoint}`, { ca: readFileSync(access.caFile) });
    connection.on("error", () => undefined);
    const token = access && Object.fromEntries([tokenHeader(method.path, access)]);
    const stream = connection.request({ ...HEADERS, ...token }).on("error", () => undefined);
    const hello = create(SessionRequestSchema, { hello: { sessionId: this.id } });
    stream.write(framed(method.requestSerialize(hello)));
    let rest: Buffer = Buffer.alloc(0);
    stream.on("data", (bytes: Buffer) => {
      rest = rest.length === 0 ? bytes : Buffer.concat([rest, bytes]);
      while (rest.length >= MESSAGE_HEAD && rest.length >= MESSAGE_HEAD + rest.readUInt32BE(1)) {
        const end = MESSAGE_HEAD + rest.readUInt32BE(1);
        this.#receive(stream, method.responseDeserialize(rest.subarray(MESSAGE_HEAD, end)));
        rest = rest.subarray(end);
      }
    });
    stream.on("response", (headers) => {
      this.#isExpired ||= headers["quorate-error"] === "SESSION_EXPIRED";
    });
    stream.on("end", () => stream.destroy());
    stream.on("close", () => {
      connection.destroy();
      this.#stream = undefined;
      if (this.#isExpired) for (const { done } of this.#pending.values()) done(false);
      else setTimeout(() => this.#dial(endpoint), Math.random() * PAUSE_MS);
    });
  }

  #receive(stream: ClientHttp2Stream, { welcome, results }: SessionReply): void {
    for (const result of results) this.#settle(result);
    if (welcome === undefined) return;
    this.#stream = stream;
    for (const { operation } of this.#pending.values()) this.#send(operation);
    if (this.id !== 0n) return;
    this.id = welcome.sessionId;
    const value = create(KeepAliveRequestSchema, { leaseIds: [this.id] });
    const keepAlive = (): void => void (this.#stream && this.run({ case: "keepAlive", value }));
    setInterval(keepAlive, Number(welcome.ttlMs) / 3);
    this.#opened();
  }

  #settle({ sequence, result }: OperationResult): void {
    const pending = this.#pending.get(sequence);
    if (pending === undefined) return;
    if (result.case === "error" && RETRIED.has(result.value.code)) {
      setTimeout(() => this.#send(pending.operation), Math.random() * PAUSE_MS);
      return;
    }
    this.#pending.delete(sequence);
    pending.done(result.case !== "error");
  }
}

/** Opens sessions, a few at a time. */
export async function openLightSessions(
  endpoints: readonly string[],
  count: number,
  access?: Access,
): Promise<LightSession[]> {
  const sessions: LightSession[] = [];
  await forEach(Array.from({ length: count }), OPENING, async () =>
    sessions.push(await LightSession.open(endpoints, access)),
  );
  return sessions;
}
