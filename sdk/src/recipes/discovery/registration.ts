import { parseObject } from "#common/json";
import { inCall } from "../../errors/in-call.ts";
import type { MutationOptions } from "../../kv/options.ts";
import { onAbort, onceAborted } from "../../process/abort-listeners.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { Handle } from "../../process/handle.ts";
import { InterruptiblePause } from "../../process/interruptible-pause.ts";
import { throwIfAborted, within } from "../../process/timeout.ts";
import type { SessionSource } from "../ownership/recipe-client.ts";
import { registrationCalls } from "./arguments.ts";
import { type Health, HealthCheck } from "./health-check.ts";
import { type InstanceDetails, type InstanceStatus, instanceValue } from "./instance.ts";
import type { InstanceUpdate, LeaveOptions, RegisterOptions } from "./options.ts";
import { PersistentKey } from "./persistent-key.ts";

/**
 * A registered instance of a service. If its session expires or its key is deleted, it is registered again
 * automatically. It is removed immediately by `leave` or the client's `close`, and after the session's TTL if
 * the application exits without them.
 *
 * @example
 * await using registration = await quorate.register("/services/orders", "10.0.0.7:8080");
 */
export class Registration extends Handle implements AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "registration";
  readonly id: string;
  readonly #key: PersistentKey;
  readonly #health: HealthCheck | undefined;
  readonly #drainMs: number;
  #details: InstanceDetails;
  /** The details as of the last accepted update. */
  #accepted: InstanceDetails;
  #drained: Promise<void> | undefined;

  private constructor(
    key: PersistentKey,
    id: string,
    details: InstanceDetails,
    health: HealthCheck | undefined,
    drainMs: number,
  ) {
    super();
    this.id = id;
    this.#key = key;
    this.#details = details;
    this.#accepted = details;
    this.#health = health;
    this.#drainMs = drainMs;
    health?.repeat((result) => this.#publish(result));
    onceAborted(key.signal, () => health?.stop());
  }

  /** See `Quorate.register`. */
  static async register(
    sessions: SessionSource,
    service: string,
    address: string,
    options: RegisterOptions,
  ): Promise<Registration> {
    const { id = randomId(), metadata = {}, weight = 1, load = 0, drainMs = 0 } = options;
    throwIfAborted(`register ${service}: not written`, options.signal);
    const health = healthCheck(options);
    const timeoutMs = options.timeoutMs ?? sessions.requestTimeoutMs;
    const beganMs = performance.now();
    const left = (): CallOptions => ({
      signal: options.signal,
      timeoutMs: Math.max(1, timeoutMs - (performance.now() - beganMs)),
    });
    const checked = health?.check() ?? Promise.resolve<Health>({ status: "up" });
    const result = await within(checked, `register ${service}: not checked`, left(), timeoutMs).catch(
      (error: unknown) => {
        health?.stop();
        throw error;
      },
    );
    const details = { address, metadata, weight, load, ...result };
    const path = `${service}/${id}`;
    const explicit = options.fence === undefined ? {} : { fence: options.fence };
    const fence = (isFirst: boolean): Pick<MutationOptions, "fence"> =>
      isFirst ? sessions.work.withFence("register", explicit) : explicit;
    await inCall("register", PersistentKey.checkFence(sessions, path, { ...left(), ...fence(true) }));
    const key = new PersistentKey(sessions, "register", path, instanceValue(details), {
      lastValue: draining,
      fence,
    });
    try {
      await within(
        key.written(),
        `register ${key.path}: not written`,
        left(),
        timeoutMs,
        () => key.lastError,
      );
    } catch (error) {
      // Remove the key, in case its put is still in flight.
      key.leave().catch(() => undefined);
      throw error;
    }
    return new Registration(key, id, details, health, drainMs);
  }

  /** The path of the instance's key. */
  get path(): string {
    return this.#key.path;
  }

  get status(): InstanceStatus {
    return this.#details.status;
  }

  /**
   * Aborted once the registration has ended: the instance left, its client was closed, its ID was
   * registered again (Fenced), or its `fence` was stale (Fenced). An expired session does not abort it. A new history does (HistoryChanged) if
   * another call of the client has failed with that error, or if the client has the option `history`.
   */
  get signal(): AbortSignal {
    return this.#key.signal;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    const { path, status } = this;
    return { path, status, registered: !this.signal.aborted };
  }

  /**
   * Updates the instance's details; omitted fields are unchanged. Resolves once the change is written, which
   * may have to wait for a new session, without a limit by default. Rejects with the server's error, or with the
   * reason of the registration's `signal`. A rejected update is undone. A timeout or `signal` ends only the wait.
   */
  async update(...args: [update: InstanceUpdate, options?: CallOptions]): Promise<void> {
    const [update, options] = registrationCalls.update(...args);
    const action = `update ${this.path}: not confirmed`;
    throwIfAborted(action, options.signal);
    this.#publish(update);
    await within(this.#written(), action, options, Number.POSITIVE_INFINITY, () => this.#key.lastError);
  }

  async #written(): Promise<void> {
    const published = this.#details;
    try {
      await inCall("update", this.#key.written());
      this.#accepted = published;
    } catch (error) {
      // Revert a rejected update, so that later updates do not include its fields. An update made in the
      // meantime already includes them, and is rejected too.
      const { metadata, weight, load } = this.#accepted;
      if (hasSameDetails(published, this.#details)) this.#publish({ metadata, weight, load });
      throw error;
    }
  }

  /**
   * Stops clients from picking the instance, waits for the drain time so that it can serve clients that
   * already picked it, and then deletes it. Rejects with OutcomeUnknown if no node responds in time; the
   * deletion then continues in the background, and another call waits for it again.
   */
  async leave(...args: [options?: LeaveOptions]): Promise<void> {
    const [{ drainMs = this.#drainMs }] = registrationCalls.leave(...args);
    this.#drained ??= this.#drain(drainMs);
    await this.#drained;
    await this.#key.leave();
  }

  /** Same as `leave`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.leave();
  }

  async #drain(ms: number): Promise<void> {
    this.#health?.stop();
    if (ms === 0 || this.signal.aborted) return;
    this.#publish({ status: "draining" });
    const pause = new InterruptiblePause();
    const forget = onAbort(this.signal, () => pause.wake());
    await pause.wait(ms);
    forget();
  }

  /** Applies a change, and writes it if anything differs. */
  #publish(change: InstanceUpdate & Partial<Pick<InstanceDetails, "status" | "reason">>): void {
    const { address, ...before } = this.#details;
    const { metadata = before.metadata, weight = before.weight } = change;
    const { load = before.load, status = before.status } = change;
    const { reason } = change.status === undefined ? before : change;
    this.#details = { address, metadata, weight, load, status, ...(reason !== undefined && { reason }) };
    const value = instanceValue(this.#details);
    if (value !== this.#key.value) this.#key.set(value);
  }
}

function draining(value: string): string {
  return JSON.stringify({ ...parseObject(value), status: "draining", reason: undefined });
}

/** Whether two instances are equal in all updatable fields. */
function hasSameDetails(one: InstanceDetails, other: InstanceDetails): boolean {
  return one.metadata === other.metadata && one.weight === other.weight && one.load === other.load;
}

function healthCheck({ check, checkIntervalMs, checkTimeoutMs }: RegisterOptions): HealthCheck | undefined {
  if (check === undefined) return undefined;
  return new HealthCheck({ check, intervalMs: checkIntervalMs ?? 5_000, timeoutMs: checkTimeoutMs ?? 2_000 });
}

/**
 * Returns a random ID of ten characters. A collision becomes likely only at about ten million instances of a
 * service.
 */
function randomId(): string {
  return Math.random().toString(36).slice(2, 12).padEnd(10, "0");
}
