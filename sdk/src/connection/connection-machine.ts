import { bounds } from "../bounds.js";
import { Rejections } from "../endpoints/rejections.js";
import { isAuthError, isRollback } from "../errors/classification.js";
import { type QuorateError, Unavailable } from "../errors/quorate-error.js";
import { DialLoop } from "./dial-loop.js";
import { connectPlan, migrationPlan, type PlanInputs } from "./dial-plans.js";
import type { ConnectionAction, ConnectionEvent } from "./events.js";
import { isUrgent, type MigrationReason, MigrationTriggers } from "./migration-triggers.js";

/** The current stream. */
interface Link {
  readonly endpoint: string;
  readonly triggers: MigrationTriggers;
}

type State =
  | { readonly name: "connecting" | "ended"; readonly link?: undefined }
  | { readonly name: "ready"; readonly link: Link }
  | { readonly name: "migrating"; readonly link: Link; readonly reason: MigrationReason }
  | { readonly name: "reconnecting"; readonly link?: undefined; readonly broken: string }
  | { readonly name: "closing"; readonly link: Link | undefined };

type Event<Kind> = Extract<ConnectionEvent, { kind: Kind }>;

/** Options of {@link ConnectionMachine}. */
export interface MachineOptions extends Pick<PlanInputs, "pool" | "backoff" | "random"> {
  readonly followLeader: boolean;
}

/**
 * Decides when and where a session dials. It has no clock, timer or socket; README.md describes its states
 * and invariants.
 */
export class ConnectionMachine {
  readonly #options: MachineOptions;
  readonly #loop: DialLoop;
  readonly #rejections: Rejections;
  #state: State = { name: "connecting" };
  #actions: ConnectionAction[] = [];
  #nowMs = 0;
  #renewedAtMs = Number.NEGATIVE_INFINITY;
  /** The last reported leader endpoint. Cleared when a dial to it fails. */
  #leader: string | undefined;
  /**
   * Maps unreachable leader endpoints (for example, behind a NAT) to the time when the session may try them
   * again.
   */
  readonly #unreachableUntilMs = new Map<string, number>();
  /** The earliest time for the next non-urgent migration. */
  #migrationAllowedAtMs = 0;

  constructor(options: MachineOptions) {
    this.#options = options;
    this.#rejections = new Rejections(options.pool);
    this.#loop = new DialLoop((endpoint) => options.pool.isBalancer(endpoint));
    this.#loop.start(connectPlan(this.#planInputs, undefined), 0);
  }

  get state(): State["name"] {
    return this.#state.name;
  }

  /** The time of the next `tick`, or Infinity if none is scheduled. */
  get wakeAtMs(): number {
    const { name, link } = this.#state;
    if (link === undefined || name === "closing") return this.#loop.wakeAtMs;
    return Math.min(this.#loop.wakeAtMs, link.triggers.nextAtMs(this.#nowMs, this.#migrationAllowedAtMs));
  }

  step(event: ConnectionEvent, nowMs: number): readonly ConnectionAction[] {
    if (this.#state.name === "ended") return [];
    this.#nowMs = nowMs;
    this.#actions = [];
    this.#handle(event);
    this.#advance();
    return this.#actions;
  }

  /**
   * Returns the error to report for a failed attempt. Applications treat HistoryChanged as final, so it is
   * reported as Unavailable while only a few responses have come from a different cluster.
   */
  reportable(error: QuorateError): QuorateError {
    if (this.#rejections.isPersistentlyForeign) return error;
    const isStray = error.code === "HISTORY_CHANGED" && !this.#isHistoryLost(error);
    return isStray ? new Unavailable(error.message, { cause: error }) : error;
  }

  #handle(event: ConnectionEvent): void {
    const state = this.#state;
    const { link } = state;
    const nowMs = this.#nowMs;
    switch (event.kind) {
      case "tick":
        break;
      case "welcomed":
        this.#welcomed(event);
        break;
      case "dialFailed":
        this.#dialFailed(event);
        break;
      case "received":
        link?.triggers.received(event, nowMs);
        if (event.leader !== "") this.#learnLeader(event.leader);
        break;
      case "silent":
        link?.triggers.silent(event.forMs, nowMs);
        break;
      case "streamLost":
        if (link !== undefined) this.#reconnect(link.endpoint);
        break;
      case "renewed":
        this.#renewedAtMs = Math.max(this.#renewedAtMs, event.sentAtMs);
        link?.triggers.renewed(this.#renewedAtMs, nowMs);
        break;
      case "lapsed": {
        const error = this.#rejections.find("HISTORY_CHANGED");
        if (link === undefined && error !== undefined && this.#isHistoryLost(error)) this.#end(error);
        break;
      }
      case "close":
        this.#state = { name: "closing", link };
        if (link !== undefined) this.#loop.stop(this.#actions);
        // Reconnect immediately. Otherwise `close` could time out during the reconnect delay, and leave the
        // session's locks held.
        if (state.name === "reconnecting")
          this.#loop.start(connectPlan(this.#planInputs, state.broken), nowMs);
        break;
      case "end":
        this.#end(undefined);
    }
  }

  /** Applies time-based state transitions, and starts any dial that is due. */
  #advance(): void {
    for (;;) {
      this.#updateMigration();
      this.#loop.poll(this.#nowMs, this.#options.pool.pacing.headStartMs(this.#validMs), this.#actions);
      const state = this.#state;
      if (state.name !== "migrating" || !this.#loop.isIdle) return;
      // The migration's single round of attempts has failed. If the cause persists, it triggers another
      // migration.
      state.link.triggers.clear(state.reason);
      this.#state = { name: "ready", link: state.link };
    }
  }

  #updateMigration(): void {
    const state = this.#state;
    if (state.name !== "ready" && state.name !== "migrating") return;
    const { link } = state;
    const nowMs = this.#nowMs;
    const previous = state.name === "migrating" ? state.reason : undefined;
    const reason = link.triggers.due(nowMs, previous === undefined ? this.#migrationAllowedAtMs : 0);
    if (reason === previous) return;
    if (previous === "silent" && reason === undefined) link.triggers.tolerateSilence();
    if (reason === undefined || (previous !== undefined && !isUrgent(reason))) {
      this.#loop.stop(this.#actions);
      this.#state = { name: "ready", link };
      // A migration for a different reason is still subject to the rate limit.
      this.#updateMigration();
      return;
    }
    this.#state = { name: "migrating", link, reason };
    if (!isUrgent(reason)) this.#migrationAllowedAtMs = nowMs + bounds.moveIntervalMs;
    if (previous === undefined) this.#rejections.clear();
    const delayMs = this.#loop.isDialling ? bounds.dialHeadStartMinMs : 0;
    this.#loop.start(migrationPlan(this.#planInputs, link.endpoint, reason), nowMs + delayMs);
  }

  #reconnect(broken: string): void {
    const { pool } = this.#options;
    const isClosing = this.#state.name === "closing";
    pool.failed(broken, this.#nowMs);
    this.#rejections.clear();
    this.#state = isClosing ? { name: "closing", link: undefined } : { name: "reconnecting", broken };
    const delayMs = isClosing ? 0 : pool.pacing.reconnectMs(this.#validMs);
    this.#loop.start(connectPlan(this.#planInputs, broken), this.#nowMs + delayMs);
  }

  #welcomed({ dial, leader, isStopping }: Event<"welcomed">): void {
    const endpoint = this.#loop.finish(dial, this.#nowMs);
    if (endpoint === undefined) return;
    const { pool } = this.#options;
    pool.succeeded(endpoint);
    const state = this.#state;
    let unresponsive: string | undefined;
    if (state.name === "migrating") {
      const { link, reason } = state;
      // If the unresponsive node is still the leader, the whole cluster is slow and migrating would not help.
      const isNoBetter = reason === "silent" && (leader === "" || leader === link.endpoint);
      if (isNoBetter) link.triggers.clear("silent");
      if (isNoBetter || isStopping) {
        this.#actions.push({ kind: "cancel", dial });
        return;
      }
      if (reason === "silent" || reason === "unrenewed") unresponsive = link.endpoint;
    }
    this.#loop.stop(this.#actions);
    this.#rejections.clear();
    this.#unreachableUntilMs.delete(endpoint);
    const link = { endpoint, triggers: new MigrationTriggers(pool.pacing) };
    this.#state = state.name === "closing" ? { name: "closing", link } : { name: "ready", link };
    this.#actions.push({ kind: "adopt", dial, unresponsive });
  }

  #dialFailed({ dial, error }: Event<"dialFailed">): void {
    const endpoint = this.#loop.finish(dial, this.#nowMs);
    if (endpoint === undefined) return;
    const { code } = error;
    // A node that reports "no quorum" is alive, so its circuit breaker stays closed.
    if (code === "UNAVAILABLE" || code === "DEADLINE_EXCEEDED")
      this.#options.pool.failed(endpoint, this.#nowMs);
    this.#rejections.add(endpoint, error);
    if (this.#isFatal(error)) this.#end(error);
    else if (this.#state.link === undefined) {
      const reported =
        code === "DEADLINE_EXCEEDED" ? new Unavailable(error.message, { cause: error }) : error;
      this.#actions.push({ kind: "report", endpoint, error: this.reportable(reported) });
    } else if (endpoint === this.#leader && (code === "UNAVAILABLE" || code === "HISTORY_CHANGED")) {
      this.#leader = undefined;
      this.#unreachableUntilMs.set(endpoint, this.#nowMs + bounds.moveRetryMs);
    }
  }

  #isFatal(error: QuorateError): boolean {
    if (error.code === "SESSION_EXPIRED") return true;
    const { name, link } = this.#state;
    if (link !== undefined) return false;
    const hasLapsed = name !== "connecting" && this.#validMs <= 0;
    // An authentication error is final unless the session is still valid: the client may get a new token in
    // time.
    if (isAuthError(error)) return name === "connecting" || hasLapsed;
    if (error.code !== "HISTORY_CHANGED") return error.code === "INVALID_ARGUMENT";
    return this.#rejections.isUnanimous(error.code) || (hasLapsed && this.#isHistoryLost(error));
  }

  #isHistoryLost(error: QuorateError): boolean {
    return isRollback(error) || this.#rejections.isCommon("HISTORY_CHANGED");
  }

  #learnLeader(endpoint: string): void {
    for (const [other, untilMs] of this.#unreachableUntilMs) {
      if (untilMs <= this.#nowMs) this.#unreachableUntilMs.delete(other);
    }
    this.#leader = this.#unreachableUntilMs.has(endpoint) ? undefined : endpoint;
    const { link } = this.#state;
    const { leader } = this.#planInputs;
    if (leader === undefined || leader === link?.endpoint) link?.triggers.clear("leader");
    else link?.triggers.set("leader", this.#nowMs);
  }

  #end(error: QuorateError | undefined): void {
    this.#state = { name: "ended" };
    this.#loop.stop(this.#actions);
    if (error !== undefined) this.#actions.push({ kind: "fail", error });
  }

  /** The session's remaining TTL in milliseconds, counted from the last renewal. */
  get #validMs(): number {
    return this.#renewedAtMs + this.#options.pool.pacing.ttlMs - this.#nowMs;
  }

  get #planInputs(): PlanInputs {
    const { pool, backoff, random, followLeader } = this.#options;
    const leader = followLeader && pool.pacing.prefersLeader ? this.#leader : undefined;
    return { pool, backoff, random, leader, rejections: this.#rejections };
  }
}
