import { ExportResultCode } from "@opentelemetry/core";
import { BatchSpanProcessor, type ReadableSpan, type SpanExporter } from "@opentelemetry/sdk-trace";
import type { Batching } from "./trace-settings.ts";

/** A span processor, as the SDK calls it. */
type Processor = Pick<BatchSpanProcessor, "onStart" | "onEnd" | "forceFlush" | "shutdown">;

/**
 * Sends finished spans to an exporter in batches. If the exporter is down or slow, at most `maxQueueSize`
 * spans are buffered. Further spans, and batches that the exporter rejects, are dropped and counted.
 */
export class SpanDelivery implements Processor {
  readonly #batches: BatchSpanProcessor;
  readonly #waitingMax: number;
  readonly #onFailure: (problem: string) => void;
  #waiting = 0;
  #droppedCount = 0;
  /** Whether the last batch failed. */
  #failing = false;

  /** `onFailure` is called when the exporter begins to fail, not for every batch. */
  constructor(exporter: SpanExporter, batching: Batching, onFailure: (problem: string) => void) {
    this.#waitingMax = batching.maxQueueSize;
    this.#onFailure = onFailure;
    const counting: SpanExporter = {
      export: (spans, done) =>
        exporter.export(spans, (result) => {
          this.#waiting -= spans.length;
          const failed = result.code !== ExportResultCode.SUCCESS;
          if (failed) this.#droppedCount += spans.length;
          if (failed && !this.#failing) this.#onFailure(result.error?.message ?? "no reason was given");
          this.#failing = failed;
          done(result);
        }),
      shutdown: () => exporter.shutdown(),
    };
    this.#batches = new BatchSpanProcessor({ ...batching, exporter: counting });
  }

  get dropped(): number {
    return this.#droppedCount;
  }

  onStart(): void {}

  onEnd(span: ReadableSpan): void {
    if (this.#waiting >= this.#waitingMax) {
      this.#droppedCount++;
      return;
    }
    this.#waiting++;
    this.#batches.onEnd(span);
  }

  forceFlush(): Promise<void> {
    return this.#batches.forceFlush();
  }

  shutdown(): Promise<void> {
    return this.#batches.shutdown();
  }
}
