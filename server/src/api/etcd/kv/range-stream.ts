import type { Written } from "#proto";
import { KV, type RangeRequest, type RangeResponse, type RangeStreamResponse } from "#proto/etcd";
import { operationCalls } from "../../../operations/calls.ts";
import { outcomeOf } from "../../../operations/errors.ts";
import type { Operations } from "../../../operations/operations.ts";
import type { Range, RangeResult } from "../../../state-machine/index.ts";
import { apiBounds } from "../../bounds.ts";
import { Outflow } from "../../grpc/outflow.ts";
import { unimplemented } from "../errors.ts";
import type { Headers } from "../header.ts";
import { type EtcdStream, type StreamHandler, type StreamMethod, streaming } from "../method.ts";
import { toEtcdError } from "../serving.ts";
import { translated } from "../translated.ts";
import { toKeyValue } from "./key-value.ts";
import { isPlain, toRange } from "./ranges.ts";

/** Implements etcd 3.7's RangeStream, which returns a Range response in chunks read at a single revision. */
export function rangeStreamMethod(operations: Operations, headers: Headers): StreamMethod {
  return streaming(
    KV.method.rangeStream,
    operationCalls.list,
    (stream) => new RangeChunks(stream, operations, headers),
  );
}

/**
 * Reads the next chunk only after the client has received the previous one, so at most one chunk is in
 * memory.
 */
class RangeChunks implements StreamHandler<RangeRequest> {
  readonly #stream: EtcdStream<Written<RangeStreamResponse>>;
  readonly #operations: Operations;
  readonly #headers: Headers;
  readonly #outflow: Outflow<Written<RangeStreamResponse>>;
  #isOver = false;

  constructor(stream: EtcdStream<Written<RangeStreamResponse>>, operations: Operations, headers: Headers) {
    this.#stream = stream;
    this.#operations = operations;
    this.#headers = headers;
    this.#outflow = new Outflow(stream, stream.client.limiter.unsentBytes);
  }

  request(request: RangeRequest): void {
    this.#send(request).then(
      () => this.#isOver || this.#stream.end(),
      (thrown: unknown) => this.#isOver || this.#stream.end(toEtcdError(thrown)),
    );
  }

  finished(): void {}

  closed(): void {
    this.#isOver = true;
    this.#outflow.close();
  }

  async #send(request: RangeRequest): Promise<void> {
    const { client } = this.#stream;
    const range = translated(this.#operations, "list", client, request, toStreamedRange);
    const freshness = request.serializable ? 0 : "linearizable";
    const { count, revision } = await outcomeOf<RangeResult>((done) => {
      if (range.end === undefined)
        this.#operations.read({ client }, { ...range, countOnly: true }, done, freshness);
      else this.#operations.readUnpaged({ client }, { ...range, countOnly: true }, done, freshness);
    });
    const total = range.countOnly ? 0 : Math.min(count, range.limit || count);
    const last = { header: this.#headers.at(revision), count, more: !range.countOnly && total < count };
    if (total === 0) await this.#write({ kvs: [], ...last });
    for (let left = total, key = range.key; left > 0 && !this.#isOver;) {
      const limit = Math.min(left, apiBounds.rangeChunkKeysMax);
      const page = { ...range, key, limit, revision: range.revision || revision, uncounted: true } as const;
      const { entries, more } = await outcomeOf<RangeResult>((done) =>
        this.#operations.read({ client }, page, done, 0),
      );
      const kvs = entries.flatMap(({ entry }) =>
        entry === undefined ? [] : toKeyValue(entry, range.keysOnly),
      );
      left = more ? left - entries.length : 0;
      key = `${entries.at(-1)?.key}\0`;
      await this.#write(left > 0 ? { kvs, count: 0, more: false } : { kvs, ...last });
    }
  }

  async #write(chunk: Omit<Written<RangeResponse>, "$typeName">): Promise<void> {
    const rangeResponse = { $typeName: "etcdserverpb.RangeResponse", ...chunk } as const;
    if (this.#isOver) return;
    const bytes = chunk.kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    await this.#outflow.send({ $typeName: "etcdserverpb.RangeStreamResponse", rangeResponse }, bytes);
  }
}

function toStreamedRange(request: RangeRequest): Range {
  const range = toRange(request);
  if (!isPlain(request))
    throw unimplemented("RangeStream supports neither sorting nor revision filters: use Range");
  return range;
}
