import { PRIORITY_MAX } from "#common/recipes/message-queues";
import { unexpected } from "../../arguments/bad-argument.ts";
import { argument, call, options } from "../../arguments/call.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { callOptions, value, work } from "../../arguments/parameters.ts";
import {
  abortSignal,
  duration,
  durationOrZero,
  listener,
  listOf,
  positiveNumber,
  type Reader,
  text,
  textValue,
  upTo,
  wholeNumber,
} from "../../arguments/readers.ts";
import { bounds } from "../../bounds.ts";
import { mutationOptions } from "../../kv/option-readers.ts";
import { acquireOptions } from "../ownership/arguments.ts";
import type {
  ConsumeOptions,
  DeadLetterOptions,
  MessageOptions,
  QueueOptions,
  RedriveOptions,
  RetryOptions,
  SendOptions,
} from "./options.ts";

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
/** Far more letters than anybody names at once. */
const letters = listOf(text, 100_000);
const lettersOrAll: Reader<string[] | "all"> = (value) => (value === "all" ? value : letters(value));
const deadLetterOptions = optionsOf<DeadLetterOptions>({
  ...callOptions.readers,
  limit: positiveNumber,
  after: text,
});
const redriveOptions = optionsOf<RedriveOptions>({ ...mutationOptions.readers, letters });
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
  deadLetters: call("queue.deadLetters", options(deadLetterOptions)),
  redrive: call("queue.redrive", options(redriveOptions)),
  discard: call("queue.discard", argument("letters", lettersOrAll), options(mutationOptions)),
};

/** Argument validators for the methods of `Message`. */
export const messageCalls = {
  done: call("message.done", options(callOptions)),
  retry: call("message.retry", options(retryOptions)),
};
