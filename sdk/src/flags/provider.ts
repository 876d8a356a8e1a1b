import { FlagdCore } from "@openfeature/flagd-core";
import type {
  EvaluationContext,
  JsonValue,
  Logger,
  Provider,
  ResolutionDetails,
} from "@openfeature/server-sdk";
import { OpenFeatureEventEmitter, ProviderEvents } from "@openfeature/server-sdk";
import { flagStorage } from "#common/recipes/flag-rules";
import { unexpected } from "../arguments/bad-argument.ts";
import { argument, call, options } from "../arguments/call.ts";
import { optionsOf } from "../arguments/option-reader.ts";
import { text } from "../arguments/readers.ts";
import type { Quorate } from "../client/quorate.ts";
import { isFinal } from "../errors/classification.ts";
import { matchAcrossCopies } from "../errors/error-class.ts";
import { HistoryChanged } from "../errors/quorate-error.ts";
import { untilAborted } from "../process/abort-listeners.ts";
import { immediately } from "../process/immediate.ts";
import { RejectionBackoff } from "../process/retry.ts";
import { fallback } from "../recipes/cache/arguments.ts";
import type { FallbackOptions } from "../recipes/cache/cache-options.ts";
import type { Config } from "../recipes/config/config.ts";
import { flagSchemas } from "./flag-definitions.ts";

/** The interval between staleness checks, in milliseconds. */
const POLL_INTERVAL_MS = 1_000;

const providerCall = call(
  "QuorateProvider",
  argument("quorate", client),
  argument("path", text),
  options(optionsOf<FallbackOptions>({ fallback })),
);

/**
 * An OpenFeature provider that reads feature flags from the configuration at a path. Flags are evaluated
 * in-process, so an evaluation needs no request and works while the cluster is unavailable. If the stored
 * flags become invalid or the cluster is unreachable, the provider reports that it is stale and keeps the
 * last valid flags.
 *
 * @example
 * await OpenFeature.setProviderAndWait(new QuorateProvider(quorate, "/flags/shop"));
 * await OpenFeature.getClient().getBooleanValue("dark", false, { targetingKey: "user-7" });
 */
export class QuorateProvider implements Provider {
  readonly metadata = { name: "quorate" };
  readonly runsOn = "server";
  readonly events = new OpenFeatureEventEmitter();
  readonly #quorate: Pick<Quorate, "config">;
  readonly #path: string;
  readonly #storage = flagStorage();
  readonly #flags = new FlagdCore(this.#storage);
  /** Aborting this closes the flags configuration, or cancels opening it. */
  #following = new AbortController();
  #snapshot: string;

  constructor(...args: [quorate: Pick<Quorate, "config">, path: string, options?: FallbackOptions]) {
    const [quorate, path, options] = providerCall(...args);
    this.#quorate = quorate;
    this.#path = path;
    this.#snapshot = options.fallback ?? "";
  }

  /** The current flags as text, to save for a later `fallback`; "" until there are any. */
  get snapshot(): string {
    return this.#snapshot;
  }

  /**
   * Called by OpenFeature. Rejects like `Quorate.config`. After a transient error it keeps trying, and the
   * provider becomes ready once it has loaded the flags.
   */
  async initialize(): Promise<void> {
    this.#following = new AbortController();
    const { signal } = this.#following;
    await new Promise<void>((resolve, reject) => void this.#follow(signal, resolve, reject));
  }

  /** Called by OpenFeature on shutdown, or when this provider is replaced. */
  async onClose(): Promise<void> {
    this.#following.abort();
  }

  async resolveBooleanEvaluation(
    flag: string,
    byDefault: boolean,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<boolean>> {
    return this.#flags.resolveBooleanEvaluation(flag, byDefault, context, logger);
  }

  async resolveStringEvaluation(
    flag: string,
    byDefault: string,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<string>> {
    return this.#flags.resolveStringEvaluation(flag, byDefault, context, logger);
  }

  async resolveNumberEvaluation(
    flag: string,
    byDefault: number,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<number>> {
    return this.#flags.resolveNumberEvaluation(flag, byDefault, context, logger);
  }

  async resolveObjectEvaluation<T extends JsonValue>(
    flag: string,
    byDefault: T,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<T>> {
    return this.#flags.resolveObjectEvaluation(flag, byDefault, context, logger);
  }

  /**
   * Watches the flags until the provider is closed. Calls `began` or `failed` after the first attempt, and
   * reports later attempts to OpenFeature.
   */
  async #follow(signal: AbortSignal, began: () => void, failed: (reason: unknown) => void): Promise<void> {
    const backoff = new RejectionBackoff();
    for (let isFirst = true; ; isFirst = false) {
      try {
        const config = await this.#quorate.config(this.#path, flagSchemas, {
          signal,
          fallback: this.#snapshot,
        });
        backoff.reset();
        this.#use(config);
        if (isFirst) began();
        else this.events.emit(ProviderEvents.Ready);
        await this.#reportStaleness(config);
      } catch (error) {
        if (isFirst) failed(error);
        else if (!signal.aborted) this.events.emit(ProviderEvents.Error, { message: String(error) });
        // A new history gets its flags when the backup is restored.
        if (signal.aborted || (isFinal(error) && !(error instanceof HistoryChanged))) return;
        await backoff.wait(error);
      }
    }
  }

  /**
   * Reports to OpenFeature whether the flags are up to date while they are watched. Rejects with the error
   * that ends the watch.
   */
  async #reportStaleness(config: Config<typeof flagSchemas>): Promise<never> {
    let lastMessage: string | undefined;
    const poll = (): void => {
      const message = staleness(config);
      if (message === lastMessage) return;
      lastMessage = message;
      if (message === undefined) this.events.emit(ProviderEvents.Ready);
      else this.events.emit(ProviderEvents.Stale, { message });
    };
    config.onChange(() => {
      this.events.emit(ProviderEvents.ConfigurationChanged, { flagsChanged: this.#use(config) });
      poll();
    });
    config.onProblem(poll);
    const pollTimer = setInterval(poll, POLL_INTERVAL_MS);
    pollTimer.unref();
    // Deferred, because OpenFeature marks the provider as ready when `initialize` resolves.
    immediately(poll);
    await untilAborted(config.signal);
    clearInterval(pollTimer);
    throw config.signal.reason;
  }

  /** Switches to the latest flag definitions. Returns the names of the flags that changed. */
  #use({ documents, snapshot }: Config<typeof flagSchemas>): string[] {
    this.#snapshot = snapshot;
    return this.#storage.setConfigurations(JSON.stringify(documents.flags));
  }
}

matchAcrossCopies(QuorateProvider, "QuorateProvider");

/** Returns the reason why the flags may be stale, or undefined if they are current. */
function staleness({ problem, stale }: Config<typeof flagSchemas>): string | undefined {
  if (problem !== undefined) return problem.message;
  return stale
    ? "the flags may be stale: no node of the cluster is reachable, or it has lost them"
    : undefined;
}

function client(value: unknown): Pick<Quorate, "config"> {
  if (isClient(value)) return value;
  throw unexpected("a client returned by `connect`", value);
}

function isClient(value: unknown): value is Pick<Quorate, "config"> {
  return (
    typeof value === "object" && value !== null && "config" in value && typeof value.config === "function"
  );
}
