import { createHash } from "node:crypto";
import type { Metadata } from "@grpc/grpc-js";
import {
  ErrorCode,
  type OperationResult,
  type SessionReply,
  type SessionRequest,
  type WatchEvents,
  type WatchReply,
  type WatchRequest,
} from "#proto";
import { violated } from "../invariants/violation.ts";
import type { Process } from "../world/process.ts";
import { type Asked, hasChanged, mayDo, type Need, needsOf } from "./needs.ts";
import { NodeRights } from "./node-rights.ts";
import type { PermissionHistory, RightsState } from "./permission-history.ts";

const SESSION = "/quorate.v1.SessionService/Connect";
const WATCH = "/quorate.v1.WatchService/Watch";
const UNARY = "/quorate.v1.KVService/";

/**
 * Maximum time, on the global clock, that a session or watch may stay open after the server applies the
 * removal of its user, token or permission. server/src/operations/auth/README.md states this limit.
 */
const ENDS_MS = 1_000;

/** An operation that awaits its response. */
interface Pending {
  readonly asked: Asked;
  /** The newest revision of the server when it received the operation. */
  readonly revision: number;
}

/** A watch that was requested and has not ended. */
interface OpenWatch {
  readonly need: Need;
  readonly sinceMs: number;
}

/** An open stream or unary call. */
interface OpenCall {
  readonly process: Process;
  readonly openedMs: number;
  /** SHA-256 of the token sent with the call; undefined for none. */
  readonly token: string | undefined;
  /**
   * Whether denials can be checked. False for a call accepted while authentication was off, which is
   * anonymous regardless of its token, and for a resumed session, which replays earlier denials.
   */
  freshRefusals: boolean;
  readonly pending: Map<bigint, Pending>;
  readonly watches: Map<bigint, OpenWatch>;
}

/**
 * AUTH, checked on the requests and responses of servers while authentication is on:
 *
 * - An operation succeeds only if its user has all required permissions, at the revision of a read or the
 *   revision before a write.
 * - No operation is denied if its user had permission throughout.
 * - Once a server has applied the removal of a token, user or permission, it ends the dependent sessions and
 *   watches within a second, and sends them no later change.
 */
export class AccessCheck {
  readonly #book: PermissionHistory;
  readonly #nodes: NodeRights;
  readonly #calls = new Map<object, OpenCall>();
  /**
   * When each server process was last seen blocked. A call that it ends right after resuming does not count
   * as late.
   */
  readonly #lastBlockedMs = new WeakMap<Process, number>();
  /** Counts of allowed operations, denied operations, and watches cancelled for lack of permission. */
  allowed = 0;
  denied = 0;
  revoked = 0;

  constructor(book: PermissionHistory, revisionAt: (process: Process) => number | undefined) {
    this.#book = book;
    this.#nodes = new NodeRights(book, revisionAt);
  }

  /** Records a request message received by a server. */
  requested(
    process: Process,
    path: string,
    message: unknown,
    call: object,
    metadata: Metadata,
    nowMs: number,
  ) {
    if (path !== SESSION && path !== WATCH && !path.startsWith(UNARY)) return;
    const revision = this.#nodes.now(process, nowMs)?.revision ?? 0;
    const open = this.#calls.get(call) ?? this.#opened(process, metadata, nowMs);
    this.#calls.set(call, open);
    if (path === SESSION) {
      const { hello, operations } = message as SessionRequest;
      if (hello !== undefined && hello.sessionId !== 0n) open.freshRefusals = false;
      for (const { sequence, operation } of operations) {
        const asked = keyValueOperation(operation);
        // A retry may get the stored result of the first attempt.
        const first = open.pending.get(sequence)?.revision ?? revision;
        if (asked !== undefined) open.pending.set(sequence, { asked, revision: first });
      }
    } else if (path === WATCH) {
      const { request } = message as WatchRequest;
      if (request.case === "cancel") open.watches.delete(request.value.watchId);
      else if (request.case === "create" && !open.watches.has(request.value.watchId)) {
        const { watchId, path: watched, recursive } = request.value;
        const need = { right: "watch", path: watched, recursive } as const;
        open.watches.set(watchId, { need, sinceMs: nowMs });
      }
    } else {
      const name = path.slice(UNARY.length).toLowerCase();
      const asked = keyValueOperation({ case: name, value: message } as Asked);
      if (asked !== undefined) open.pending.set(0n, { asked, revision });
    }
  }

  #opened(process: Process, metadata: Metadata, nowMs: number): OpenCall {
    const known = this.#nodes.since(process, nowMs - ENDS_MS, nowMs);
    const freshRefusals = known.length > 0 && known.every(({ on }) => on);
    return {
      process,
      openedMs: nowMs,
      token: tokenIn(metadata),
      freshRefusals,
      pending: new Map(),
      watches: new Map(),
    };
  }

  /** Checks a response that a server sends. */
  answered(path: string, message: unknown, call: object, nowMs: number): void {
    const open = this.#calls.get(call);
    if (open === undefined) return;
    if (path === WATCH) this.#told(open, message as WatchReply, nowMs);
    else if (path === SESSION) {
      for (const { sequence, result } of (message as SessionReply).results) {
        this.#result(open, sequence, result, nowMs);
      }
    } else {
      const name = path.slice(UNARY.length).toLowerCase();
      this.#result(open, 0n, { case: name, value: message } as OperationResult["result"], nowMs);
    }
  }

  /** Records that a call has ended on the server. */
  closed(call: object): void {
    this.#calls.delete(call);
  }

  /** Checks all open calls and watches. */
  poll(nowMs: number): void {
    for (const [call, open] of this.#calls) {
      const { process, watches, openedMs } = open;
      this.#nodes.now(process, nowMs);
      if (process.blockedUntilMs > nowMs) this.#lastBlockedMs.set(process, nowMs);
      if (!process.alive) this.#calls.delete(call);
      // A unary call is authenticated only when it starts, however long its response takes.
      else if (!open.pending.has(0n) && this.#isDue(process, openedMs, nowMs)) {
        const states = this.#nodes.since(process, nowMs - ENDS_MS, nowMs);
        if (states.length > 0 && !states.some((state) => isKnown(state, open.token))) {
          const message = `${process.host} keeps a call whose token or user is gone`;
          violated("AUTH", message, this.#about(open, states));
        }
      }
      for (const watch of watches.values()) this.#checkWatch(open, watch, "goes on", nowMs);
    }
  }

  #told(open: OpenCall, { watchId, alsoFor, reply }: WatchReply, nowMs: number): void {
    for (const id of [watchId, ...alsoFor]) {
      const watch = open.watches.get(id);
      if (watch === undefined) continue;
      if (reply.case === "ended") {
        if (reply.value.error?.code === ErrorCode.PERMISSION_DENIED) this.revoked++;
        open.watches.delete(id);
      } else if (reply.case === "created") {
        const state = this.#nodes.now(open.process, nowMs);
        if (state !== undefined) this.#checkRight(open, watch.need, [state], "begins");
      } else {
        this.#checkWatch(open, watch, `is sent ${reply.case}`, nowMs);
        if (reply.case === "events") this.#checkEvents(open, watch, reply.value, nowMs);
      }
    }
  }

  /**
   * Checks that the user had permission, according to the server's state, at some time since the newest of
   * the delivered events.
   */
  #checkEvents(open: OpenCall, { need }: OpenWatch, { events }: WatchEvents, nowMs: number): void {
    const changed = Number(events.at(-1)?.entry?.modRevision ?? 0n);
    const known = this.#nodes.now(open.process, nowMs);
    if (changed === 0 || known === undefined) return;
    const states = this.#book.between(changed, Math.max(changed, known.revision));
    this.#checkRight(open, need, states, `is told of revision ${changed}`);
  }

  /** Checks that the user had permission, in the server's state, at some time within the last second. */
  #checkWatch(open: OpenCall, { need, sinceMs }: OpenWatch, what: string, nowMs: number): void {
    const { process } = open;
    if (!process.alive || !this.#isDue(process, sinceMs, nowMs)) return;
    this.#checkRight(open, need, this.#nodes.since(process, nowMs - ENDS_MS, nowMs), what);
  }

  #checkRight(open: OpenCall, need: Need, states: readonly RightsState[], what: string): void {
    const user = this.#userOf(open);
    if (states.length === 0 || states.some((state) => !state.on || mayDo(state, user, [need]))) return;
    const message = `a watch of ${need.path} at ${open.process.host} ${what}, and ${user || "nobody"} has no right to it`;
    violated("AUTH", message, { ...this.#about(open, states), need });
  }

  /**
   * Whether the server has had a full second to react to a revocation. False if it was blocked, or the call
   * or watch started, within the last second.
   */
  #isDue(process: Process, sinceMs: number, nowMs: number): boolean {
    const lastBlockedMs = this.#lastBlockedMs.get(process) ?? Number.NEGATIVE_INFINITY;
    return process.blockedUntilMs <= nowMs && nowMs - Math.max(lastBlockedMs, sinceMs) > ENDS_MS;
  }

  #result(open: OpenCall, sequence: bigint, result: OperationResult["result"], nowMs: number): void {
    const pending = open.pending.get(sequence);
    if (pending === undefined) return;
    const mayBeRetried = result.case === "error" && result.value.code !== ErrorCode.PERMISSION_DENIED;
    if (!mayBeRetried) open.pending.delete(sequence);
    const user = this.#userOf(open);
    const needs = needsOf(pending.asked);
    if (result.case === "error") {
      const { code, message } = result.value;
      if (code === ErrorCode.PERMISSION_DENIED) this.#refused(open, pending, needs, message, nowMs);
      return;
    }
    const revision = revisionOf(result);
    if (revision === undefined) return;
    const state = this.#book.at(revision);
    if (!state.on) return;
    this.allowed++;
    if (mayDo(state, user, needs)) return;
    const message = `${open.process.host} lets ${user || "nobody"} ${pending.asked.case} without the right at revision ${revision}`;
    violated("AUTH", message, { needs, ...this.#about(open, [state]) });
  }

  /** Checks a denial: the user must have lacked a permission at some time since the request. */
  #refused(
    open: OpenCall,
    { revision, asked }: Pending,
    needs: readonly Need[],
    reason: string,
    nowMs: number,
  ) {
    const user = this.#userOf(open);
    this.denied++;
    if (!open.freshRefusals) return;
    const states = this.#book.between(revision, Number.POSITIVE_INFINITY);
    if (!states.every((state) => state.on && isKnown(state, open.token) && mayDo(state, user, needs))) return;
    const message = `${open.process.host} refuses ${user} to ${asked.case}, who has had the right all the time`;
    violated("AUTH", message, { reason, needs, nowMs, ...this.#about(open, states) });
  }

  #userOf({ token }: OpenCall): string {
    return token === undefined ? "" : this.#book.ownerOf(token);
  }

  #about(open: OpenCall, states: readonly RightsState[]): Readonly<Record<string, unknown>> {
    const user = this.#userOf(open);
    const known = states.map(({ revision, on, users, roles }) => {
      const names = users.get(user)?.roles ?? [];
      return { revision, on, roles: names.map((name) => [name, roles.get(name)]) };
    });
    return { node: open.process.host, user, known };
  }
}

/**
 * Returns whether the token belongs to an existing user, or is not required because authentication is
 * disabled.
 */
function isKnown(state: RightsState, token: string | undefined): boolean {
  if (!state.on) return true;
  const record = token === undefined ? undefined : state.tokens.get(token);
  return record !== undefined && state.users.get(record.user)?.id === record.userId;
}

function tokenIn(metadata: Metadata): string | undefined {
  const given = metadata.get("authorization")[0];
  return given === undefined
    ? undefined
    : createHash("sha256").update(String(given).replace("Bearer ", "")).digest("hex");
}

/** Returns the operation if it is a key-value operation, and otherwise undefined. */
function keyValueOperation({
  case: name,
  value,
}: {
  readonly case: string | undefined;
  readonly value?: unknown;
}) {
  const isKeyValue =
    name === "get" || name === "list" || name === "put" || name === "delete" || name === "txn";
  return isKeyValue ? ({ case: name, value } as Asked) : undefined;
}

/**
 * Returns the revision at which to check permissions: a read's own revision, or the revision before a write.
 */
function revisionOf(result: OperationResult["result"]): number | undefined {
  switch (result.case) {
    case "get":
    case "list":
      return Number(result.value.revision);
    case "put":
    case "delete":
    case "txn":
      return Number(result.value.revision) - (hasChanged(result) ? 1 : 0);
    default:
      return undefined;
  }
}
