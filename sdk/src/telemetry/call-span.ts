import {
  type Attributes,
  type Context,
  context,
  type Histogram,
  type Span,
  SpanKind,
  SpanStatusCode,
  type Tracer,
  trace,
} from "@opentelemetry/api";
import { QuorateError } from "../errors/quorate-error.ts";
import { storedReason } from "../errors/thrown-text.ts";

/** Where calls are reported. */
export interface Instruments {
  readonly tracer: Tracer;
  /** The duration of calls, in seconds. */
  readonly duration: Histogram;
}

/**
 * The span of one call, and the context in which the call runs.
 *
 * The span starts when it is first needed, so a method that turns out to be local has none. Once it has ended,
 * this context is the caller's again. Otherwise whatever the call leaves running, such as a cache with its
 * listeners, would add to its trace for ever.
 */
export class CallSpan implements Context {
  readonly #instruments: Instruments;
  readonly #about: Attributes;
  readonly #name: string;
  readonly #path: () => string | undefined;
  readonly #outer: Context;
  readonly #beganMs = performance.now();
  #span: Span | undefined;
  /** Undefined until the span starts or ends. */
  #current: Context | undefined;

  /** With `isRoot`, the span begins a trace of its own. */
  constructor(instruments: Instruments, name: string, path: () => string | undefined, isRoot: boolean) {
    this.#instruments = instruments;
    this.#about = { "db.system.name": "quorate", "db.operation.name": name };
    this.#name = name;
    this.#path = path;
    // Look through other calls, or calls that each start the next would form an endless chain.
    let active = context.active();
    while (active instanceof CallSpan && active.#current !== undefined) active = active.#current;
    this.#outer = isRoot ? trace.deleteSpan(active) : active;
  }

  getValue(key: symbol): unknown {
    return this.start().getValue(key);
  }

  setValue(key: symbol, value: unknown): Context {
    return this.start().setValue(key, value);
  }

  deleteValue(key: symbol): Context {
    return this.start().deleteValue(key);
  }

  /** Starts the span, unless it has started or ended. Returns the context that is in effect. */
  start(): Context {
    if (this.#current !== undefined) return this.#current;
    // A sampler or a processor may read the active context, which may be this one.
    this.#current = this.#outer;
    const path = this.#path();
    const attributes = path === undefined ? this.#about : { ...this.#about, "quorate.path": path };
    const options = { kind: SpanKind.CLIENT, attributes };
    this.#span = this.#instruments.tracer.startSpan(this.#name, options, this.#outer);
    this.#current = trace.setSpan(this.#outer, this.#span);
    return this.#current;
  }

  /** Runs `step` in this context. If it throws, the call has failed. */
  run<Result>(step: () => Result): Result {
    try {
      return context.with(this, step);
    } catch (error) {
      return this.#fail(error);
    }
  }

  /** Settles like `pending`. The span ends if that rejects, or resolves with a result that `isLast`. */
  follow<Result>(pending: Promise<Result>, isLast = (_result: Result): boolean => true): Promise<Result> {
    this.start();
    return pending.then(
      (result) => {
        if (isLast(result)) this.end();
        return result;
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /** Ends the span, if it has started and not ended. */
  end(failure: Attributes = {}): void {
    const span = this.#span;
    this.#span = undefined;
    this.#current = this.#outer;
    if (span === undefined) return;
    const seconds = (performance.now() - this.#beganMs) / 1_000;
    this.#instruments.duration.record(seconds, { ...this.#about, ...failure });
    span.setAttributes(failure).end();
  }

  #fail(error: unknown): never {
    const type = error instanceof QuorateError ? error.code : error instanceof Error ? error.name : "_OTHER";
    // The message of an application's error may quote a value.
    const message = error instanceof QuorateError ? error.message : storedReason(error);
    this.#span?.setStatus({ code: SpanStatusCode.ERROR, message });
    this.end({ "error.type": type });
    throw error;
  }
}
