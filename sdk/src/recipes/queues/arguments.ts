import { PRIORITY_MAX } from "#common/recipes/message-queues";
import { unexpected } from "../../arguments/bad-argument.js";
import { call, options } from "../../arguments/call.js";
import { optionsOf } from "../../arguments/option-reader.js";
import { callOptions, value, work } from "../../arguments/parameters.js";
import {
  abortSignal,
  duration,
  durationOrZero,
  listener,
  positiveNumber,
  type Reader,
  textValue,
  upTo,
  wholeNumber,
} from "../../arguments/readers.js";
import { bounds } from "../../bounds.js";
import { mutationOptions } from "../../kv/option-readers.js";
import { acquireOptions } from "../ownership/arguments.js";
import type { ConsumeOptions, MessageOptions, QueueOptions, RetryOptions, SendOptions } from "./options.js";

export const queueOptions = optionsOf<QueueOptions>({
  attemptsMax: positiveNumber,
  lengthMax: positiveNumber,
});
const priority: Reader<number> = (value) => {
  const given = wholeNumber(value);
  if (given > PRIORITY_MAX) throw unexpected(`a whole number from 0 to ${PRIORITY_MAX}`, value);
  return given;
};
const messageOptions = optionsOf<MessageOptions>({ priority });
const sendOptions = optionsOf<SendOptions>({ ...mutationOptions.readers, priority, delayMs: durationOrZero });
const retryOptions = optionsOf<RetryOptions>({
  ...callOptions.readers,
  delayMs: durationOrZero,
  reason: textValue,
});
const consumeOptions = optionsOf<ConsumeOptions>({
  signal: abortSignal,
  drainMs: durationOrZero,
  concurrency: upTo(bounds.queueConcurrencyMax),
  countMax: positiveNumber,
  retryDelayMs: duration,
  onFailure: listener,
});

/** Argument validators for the methods of `MessageQueue`. */
export const queueCalls = {
  send: call("queue.send", value, options(sendOptions)),
  sendOp: call("queue.sendOp", value, options(messageOptions)),
  receive: call("queue.receive", options(acquireOptions)),
  consume: call("queue.consume", work, options(consumeOptions)),
  count: call("queue.count", options(callOptions)),
  redrive: call("queue.redrive", options(mutationOptions)),
};

/** Argument validators for the methods of `Message`. */
export const messageCalls = {
  done: call("message.done", options(callOptions)),
  retry: call("message.retry", options(retryOptions)),
};
