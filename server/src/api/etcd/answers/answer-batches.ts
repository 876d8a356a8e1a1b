import { ServerInterceptingCall, type ServerInterceptor } from "@grpc/grpc-js";

// gRPC sends a message of a stream only when the system has taken the one before: one for each turn of the
// event loop, and a system call for each. A change that a thousand watches of a stream see is a thousand
// messages, so those that have to wait anyway go together.

/** Answers that are serialized and sent at once: about a millisecond of work. */
const BATCH_ANSWERS_MAX = 256;

/** Answers that a stream takes as one message, and its client gets as several. */
export class AnswerBatch<Answer> {
  readonly answers: Answer[] = [];
  /** For each of them, what is called when the client can have read it. */
  readonly sent: (() => void)[] = [];
  /** Whether it still waits for its turn. */
  isWaiting = true;
}

interface BatchStream<Answer> {
  write(batch: AnswerBatch<Answer>, sent: () => void): unknown;
}

/** Writes the answers of a stream, in order, to a server with {@link sendingBatches}. */
export class AnswerBatches<Answer> {
  readonly #stream: BatchStream<Answer>;
  #last: AnswerBatch<Answer> | undefined;

  constructor(stream: BatchStream<Answer>) {
    this.#stream = stream;
  }

  /** Calls `sent` when the client can have read the answer. */
  write(answer: Answer, sent: () => void): void {
    const last = this.#last;
    const fits = last?.isWaiting === true && last.answers.length < BATCH_ANSWERS_MAX;
    const batch = fits ? last : new AnswerBatch<Answer>();
    batch.answers.push(answer);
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
    if (!(message instanceof AnswerBatch)) {
      super.sendMessage(message, callback);
      return;
    }
    message.isWaiting = false;
    const answers = message.answers.splice(0);
    for (const [at, answer] of answers.entries()) {
      super.sendMessage(answer, at === answers.length - 1 ? callback : () => undefined);
    }
  }
}

/**
 * Lets the streams of a server take batches. Other calls stay as they are: gRPC's type asks for its own
 * class, of which it uses only the interface.
 */
export const sendingBatches: ServerInterceptor = ({ responseStream }, call) =>
  responseStream ? new BatchSendingCall(call) : (call as ServerInterceptingCall);
