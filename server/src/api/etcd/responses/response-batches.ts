import { ServerInterceptingCall, type ServerInterceptor } from "@grpc/grpc-js";
import { EncodedMessage } from "../../grpc/encoded-message.ts";

// gRPC sends a stream message only after the previous write completes, which costs one event-loop iteration
// and one system call each. A change that matches a thousand watches of a stream produces a thousand
// messages, so queued messages are written together.

/** Maximum number of responses per batch. Serializing and sending them takes about a millisecond. */
const BATCH_RESPONSES_MAX = 256;

/** Responses that are written as one message, and that the client receives as several. */
export class ResponseBatch<Reply> {
  readonly responses: Reply[] = [];
  /** For each response, the callback to run once it is sent. */
  readonly sent: (() => void)[] = [];
  /** Whether the batch is still queued. */
  isWaiting = true;
}

interface BatchStream<Reply> {
  write(batch: ResponseBatch<Reply> | EncodedMessage, sent: () => void): unknown;
}

/** Writes the responses of a stream, in order, to a server with {@link batchInterceptor}. */
export class ResponseBatches<Reply> {
  readonly #stream: BatchStream<Reply>;
  #last: ResponseBatch<Reply> | undefined;

  constructor(stream: BatchStream<Reply>) {
    this.#stream = stream;
  }

  /** Calls `sent` once the response is sent. */
  write(response: Reply | EncodedMessage, sent: () => void): void {
    if (response instanceof EncodedMessage) {
      this.#last = undefined;
      this.#stream.write(response, sent);
      return;
    }
    const last = this.#last;
    const fits = last?.isWaiting === true && last.responses.length < BATCH_RESPONSES_MAX;
    const batch = fits ? last : new ResponseBatch<Reply>();
    batch.responses.push(response);
    batch.sent.push(sent);
    if (fits) return;
    this.#last = batch;
    this.#stream.write(batch, () => {
      for (const each of batch.sent.splice(0)) each();
    });
  }
}

class BatchSendingCall extends ServerInterceptingCall {
  override sendMessage(message: unknown, callback: () => void): void {
    if (!(message instanceof ResponseBatch)) {
      super.sendMessage(message, callback);
      return;
    }
    message.isWaiting = false;
    const responses = message.responses.splice(0);
    for (const [at, response] of responses.entries()) {
      super.sendMessage(response, at === responses.length - 1 ? callback : () => undefined);
    }
  }
}

/**
 * Lets a server's streams accept batches. Other calls are returned unwrapped. The cast is safe because gRPC
 * uses only the interface of `ServerInterceptingCall`.
 */
export const batchInterceptor: ServerInterceptor = ({ responseStream }, call) =>
  responseStream ? new BatchSendingCall(call) : (call as ServerInterceptingCall);
