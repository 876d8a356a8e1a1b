import { EventEmitter } from "node:events";
import { spend } from "../world/cpu.ts";
import type { Dial, Handle } from "../world/footprint.ts";
import { currentProcess, currentWorld } from "../world/world.ts";
import { currentNetwork } from "./ambient.ts";
import type { Connection, Keepalive } from "./connection.ts";
import type { Dialled } from "./network.ts";

/** The credentials of an SDK client's channel. */
export interface ObservedCredentials {
  readonly dialled?: (socket: ClientSocket) => void;
}

/** Replaces the function of the SDK's endpoints/dials.ts. */
export function observingDials(
  _credentials: unknown,
  dialled: (socket: ClientSocket) => void,
): ObservedCredentials {
  return { dialled };
}

/** The socket of an SDK client's channel: a TCP connection, and then a handshake with the node. */
export class ClientSocket extends EventEmitter implements Handle {
  readonly #process = currentProcess();
  readonly #dial: Dial;
  /** Reports the outcome of the handshake; undefined once it has. */
  #done: Dialled | undefined;
  #connection: Connection | undefined;
  #isReferenced = true;
  connecting = true;
  destroyed = false;

  constructor(endpoint: string, address: string, keepalive: Keepalive, done: Dialled) {
    super();
    const network = currentNetwork();
    this.#done = done;
    const knowsMembers = this.#process.footprint?.knowsMembers ?? false;
    this.#dial = { endpoint, address, knowsMembers, atMs: network.world.nowMs };
    this.#process.footprint?.dials.push(this.#dial);
    this.#process.footprint?.handles.add(this);
    const greet: Dialled = (connection, problem) => {
      if (connection === undefined) this.lost(problem);
      else if (this.destroyed) connection.close(this.#process, "not wanted");
      else this.#greet(connection, keepalive);
    };
    const route = network.routes.get(this.#process);
    if (route === undefined) network.dial(this.#process, address, undefined, greet);
    else route(this.#process, address, greet, () => this.#connected());
  }

  get description(): string {
    return `${this.connecting ? "connecting" : "connected"} socket to ${this.#dial.address}`;
  }

  /** grpc-js unrefs a ready connection that has no calls. */
  get keepsAlive(): boolean {
    return this.connecting || (this.#isReferenced && this.#done !== undefined);
  }

  /** Messages arrive whole, so each counts as one byte. */
  get bytesRead(): number {
    return this.#connection?.receivedBy(this.#process) ?? 0;
  }

  unref(): this {
    this.#isReferenced = false;
    return this;
  }

  destroy(): this {
    if (this.destroyed) return this;
    if (this.#done !== undefined) this.#dial.isAbandoned = true;
    this.#connection?.close(this.#process, "the client closed its socket");
    this.lost("the socket was destroyed");
    return this;
  }

  /** Called when the connection has failed or ended. */
  lost(problem: string): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.connecting = false;
    this.#process.footprint?.handles.delete(this);
    process.nextTick(() => {
      this.emit("close");
      this.#settle(undefined, problem);
    });
  }

  #connected(): void {
    if (!this.connecting) return;
    this.connecting = false;
    this.emit("connect");
  }

  #greet(connection: Connection, keepalive: Keepalive): void {
    const client = this.#process;
    this.#connection = connection;
    this.#dial.connectedMs = currentWorld().nowMs;
    connection.handle(client, { broken: (reason) => this.lost(reason) });
    this.#connected();
    const ready = (): void => {
      connection.startPings(client, keepalive);
      this.#settle(connection, "");
    };
    connection.send(client, "preface", () => {
      const answer = (): void => connection.send(currentProcess(), "settings", ready);
      const isProxy = currentProcess().host === client.host;
      if (isProxy) {
        spend("proxyHandshake");
        answer();
      } else currentNetwork().handshakes.add({ hasLeft: () => connection.broken, done: answer });
    });
  }

  #settle(connection: Connection | undefined, problem: string): void {
    const done = this.#done;
    this.#done = undefined;
    this.#dial.settledMs ??= currentWorld().nowMs;
    done?.(connection, problem);
  }
}
