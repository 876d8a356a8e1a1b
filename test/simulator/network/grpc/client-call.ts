import { EventEmitter } from "node:events";
import { status as grpcStatus, Metadata } from "@grpc/grpc-js";
import type { Process } from "../../world/process.ts";
import { type Cancellable, currentWorld } from "../../world/world.ts";
import { currentNetwork } from "../ambient.ts";
import type { Connection } from "../connection.ts";
import {
  describe,
  HELD_MESSAGES_MAX,
  isEncoded,
  isLossy,
  largeEntriesIn,
  type RemoteClientCall,
  type RemoteServerCall,
  type Status,
} from "./frames.ts";
import { acceptCall } from "./server.ts";

export type Serialize = (message: never) => Buffer;
export type Deserialize = (bytes: Buffer) => unknown;

/** The client side of one call. */
export class ClientCall extends EventEmitter {
  readonly #process: Process;
  readonly #path: string;
  readonly #serialize: Serialize;
  readonly #deserialize: Deserialize;
  readonly #metadata: Metadata;
  readonly #forget: () => void;
  #connection: Connection | undefined;
  #remote: RemoteServerCall | undefined;
  #early: (() => void)[] = [];
  #over = false;
  #ended = false;
  #hasInitial = false;
  #deadline: Cancellable | undefined;
  #callback: ((error: Error | null, response?: unknown) => void) | undefined;
  #response: unknown;
  #full = false;
  /** Received messages and events that wait to be read, in order. */
  readonly #unread: (() => void)[] = [];

  constructor(
    process: Process,
    path: string,
    serialize: Serialize,
    deserialize: Deserialize,
    metadata: Metadata,
    forget: () => void,
  ) {
    super();
    this.#process = process;
    this.#path = path;
    this.#serialize = serialize;
    this.#deserialize = deserialize;
    this.#metadata = metadata;
    this.#forget = forget;
  }

  get over(): boolean {
    return this.#over;
  }

  setDeadline(ms: number): void {
    this.#deadline = currentWorld().after(ms, this.#process, "deadline", () =>
      this.#abandon({
        code: grpcStatus.DEADLINE_EXCEEDED,
        details: "Deadline exceeded",
        metadata: new Metadata(),
      }),
    );
  }

  answerTo(callback: ((error: Error | null, response?: unknown) => void) | undefined): void {
    this.#callback = callback;
  }

  begin(connection: Connection): void {
    this.#connection = connection;
    const path = this.#path;
    const metadata = this.#metadata.clone();
    const isSlow = (): boolean => this.#pauseMs > 0 || this.#unread.length > 0;
    const remoteClient: RemoteClientCall = {
      get isSlow() {
        return isSlow();
      },
      initial: (given) => this.#receive(() => this.#initial(given)),
      message: (message, taken) =>
        this.#receive(() => {
          taken();
          this.#message(message);
        }),
      trailers: (status) => this.#receive(() => this.finish(status)),
    };
    const holder: { call: RemoteServerCall | undefined } = { call: undefined };
    connection.send(this.#process, `call ${path}`, () => {
      holder.call = acceptCall(connection, path, metadata, this.#process.host, remoteClient);
    });
    this.#remote = {
      message: (message) => holder.call?.message(message),
      halfClosed: () => holder.call?.halfClosed(),
      reset: () => holder.call?.reset(),
    };
    for (const send of this.#early.splice(0)) send();
  }

  #send(
    label: string,
    deliver: (remote: RemoteServerCall) => void,
    lossy: boolean,
    detail?: () => string,
    bytesMs = 0,
    measure?: () => number,
  ): void {
    const send = (): void => {
      const remote = this.#remote;
      if (remote === undefined || this.#connection === undefined) return;
      const isNarrow = this.#connection.bytesMax(this.#process) < Number.POSITIVE_INFINITY;
      const bytes = isNarrow ? measure?.() : 0;
      this.#connection.send(this.#process, label, () => deliver(remote), lossy, detail, bytesMs, bytes);
    };
    if (this.#connection === undefined) this.#early.push(send);
    else send();
  }

  write(message: unknown, taken?: (error?: Error) => void): boolean {
    if (this.#over || this.#ended) {
      if (taken !== undefined) process.nextTick(() => taken(new Error("write after end")));
      return false;
    }
    currentNetwork().onWrite(this.#process, this.#path, message, this.#metadata, this);
    let sent = message;
    // Snapshot pieces are always copied, as gRPC does, because the sender reuses their buffers.
    const isCopied = currentNetwork().encoding || this.#path.endsWith("/StreamSnapshot");
    const encoded = isCopied ? Buffer.from(this.#serialize(message as never)) : undefined;
    if (encoded !== undefined) sent = { encoded };
    const holds = this.#connection === undefined || this.#connection.holds(this.#process);
    const lossy = isLossy(this.#path, message);
    this.#send(
      `to ${this.#path}`,
      (remote) => {
        if (holds) this.#taken(taken);
        remote.message(sent);
      },
      lossy,
      () => describe(message),
      currentNetwork().largeEntryMs * largeEntriesIn(this.#path, message),
      () => (encoded ?? this.#serialize(message as never)).length,
    );
    if (lossy && this.#connection !== undefined) {
      const to = this.#connection.otherHost(this.#process);
      currentNetwork().replays.sent(this.#process.host, to, this.#metadata, sent, (again) =>
        this.#replay(again),
      );
    }
    if (!holds) {
      if (taken !== undefined) process.nextTick(taken);
      return true;
    }
    const held = this.#connection?.heldOf(this.#process) ?? this.#early.length;
    this.#full = held >= HELD_MESSAGES_MAX;
    return !this.#full;
  }

  #replay(message: unknown): void {
    if (this.#over || this.#ended) return;
    const what = (): string => describe(message);
    this.#send(`again to ${this.#path}`, (remote) => remote.message(message), false, what);
  }

  /** Runs in the receiver's process, so the sender's callback is scheduled as a separate event. */
  #taken(taken: ((error?: Error) => void) | undefined): void {
    currentWorld().after(0, this.#process, "taken", () => {
      if (this.#over) return;
      taken?.();
      if (!this.#full) return;
      this.#full = false;
      this.emit("drain");
    });
  }

  end(): void {
    if (this.#over || this.#ended) return;
    this.#ended = true;
    this.#send("half-close", (remote) => remote.halfClosed(), false);
  }

  cancel(): void {
    this.#abandon({ code: grpcStatus.CANCELLED, details: "Cancelled on client", metadata: new Metadata() });
  }

  cancelWithStatus(code: number, details: string): void {
    this.#abandon({ code, details, metadata: new Metadata() });
  }

  destroy(): void {
    this.cancel();
  }

  #abandon(status: Status): void {
    if (this.#over) return;
    this.#send("reset", (remote) => remote.reset(), false);
    this.#ended = true;
    process.nextTick(() => this.finish(status));
  }

  get #pauseMs(): number {
    return currentNetwork().slowReaders.pauseMs(this.#process, this.#path);
  }

  #receive(run: () => void): void {
    if (this.#over) return;
    if (this.#unread.length === 0 && this.#pauseMs === 0) {
      run();
      return;
    }
    this.#unread.push(run);
    if (this.#unread.length === 1) this.#readLater();
  }

  /** Reads one message after a pause, or everything once the client is no longer slow. */
  #readLater(): void {
    currentWorld().after(this.#pauseMs, this.#process, "reads", () => {
      do this.#unread[0]?.();
      while (
        this.#unread.shift() !== undefined &&
        this.#unread.length > 0 &&
        this.#pauseMs === 0 &&
        !this.#over
      );
      if (this.#unread.length > 0 && !this.#over) this.#readLater();
    });
  }

  #initial(metadata: Metadata): void {
    if (this.#hasInitial) return;
    this.#hasInitial = true;
    this.emit("metadata", metadata);
  }

  #message(message: unknown): void {
    this.#initial(new Metadata());
    const decoded = isEncoded(message) ? this.#deserialize(message.encoded) : message;
    this.#response = decoded;
    this.emit("data", decoded);
  }

  finish(status: Status): void {
    if (this.#over) return;
    this.#over = true;
    if (this.#deadline !== undefined) this.#deadline.cancelled = true;
    this.#forget();
    const ok = status.code === grpcStatus.OK;
    const error = Object.assign(new Error(`${status.code}: ${status.details}`), status);
    if (this.#callback !== undefined) {
      this.#callback(ok ? null : error, ok ? this.#response : undefined);
    } else {
      this.emit("end");
      if (!ok) this.emit("error", error);
    }
    this.emit("status", status);
    this.emit("close");
  }
}
