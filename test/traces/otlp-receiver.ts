import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { fromBinary } from "@bufbuild/protobuf";
import { ExportTraceServiceRequestSchema, type KeyValue } from "./otlp/src/gen/trace_pb.ts";
import type { ExportedSpan } from "./trace-text.ts";

/** Receives traces over OTLP/HTTP, like an OpenTelemetry collector, and stores their spans. */
export class OtlpReceiver implements AsyncDisposable {
  readonly spans: ExportedSpan[] = [];
  readonly #server: Server;

  private constructor() {
    this.#server = createServer((request, response) => {
      void buffer(request).then((body) => {
        if (request.url === "/v1/traces") this.#take(body);
        response.writeHead(request.url === "/v1/traces" ? 200 : 404, {
          "content-type": "application/x-protobuf",
        });
        response.end();
      });
    });
  }

  /** Starts a receiver on a free local port. */
  static async start(): Promise<OtlpReceiver> {
    const receiver = new OtlpReceiver();
    receiver.#server.listen(0, "127.0.0.1");
    await once(receiver.#server, "listening");
    return receiver;
  }

  /** The value for OTEL_EXPORTER_OTLP_ENDPOINT. */
  get endpoint(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  #take(body: Buffer): void {
    for (const { resource, scopeSpans } of fromBinary(ExportTraceServiceRequestSchema, body).resourceSpans) {
      const by = textsOf(resource?.attributes ?? [])["service.instance.id"] ?? "";
      for (const span of scopeSpans.flatMap((scope) => scope.spans)) {
        this.spans.push({
          by,
          name: span.name,
          traceId: hex(span.traceId),
          spanId: hex(span.spanId),
          parentId: hex(span.parentSpanId),
          attributes: textsOf(span.attributes),
        });
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await once(this.#server, "close");
  }
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

function textsOf(attributes: readonly KeyValue[]): Record<string, string> {
  return Object.fromEntries(attributes.map(({ key, value }) => [key, value?.stringValue ?? ""]));
}
