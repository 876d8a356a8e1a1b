import type { Message, MessageQueue } from "#sdk";
import { currentProcess } from "../world/world.ts";
import { type LastingSurroundings, untilOpen } from "./lasting-client.ts";
import type { Recorder } from "./recorder.ts";

/** The queue that all clients send to and receive from. */
export const queuePath = "/m/orders";

/** Mean interval between a client's messages, long enough that the queue drains soon after the faults end. */
const SEND_MS = 800;
/** Maximum time to process a message. */
const WORK_MAX_MS = 300;
/** Probability that processing a message fails. */
const FAILS_CHANCE = 0.2;

/** Sends messages and processes messages from all clients until the process ends. */
export async function runMessages(surroundings: LastingSurroundings): Promise<void> {
  const { recorder, ending } = surroundings;
  const { random } = currentProcess();
  const quorate = await untilOpen(surroundings);
  if (quorate === undefined) return;
  const queue = quorate.queue(queuePath, { attemptsMax: 1_000 });
  // The consumer keeps running at the end of the run, for the final checks.
  queue
    .consume((_signal, message) => work(message, recorder), { concurrency: 2, retryDelayMs: 200 })
    .catch((error: unknown) => recorder.failed("consume", error));
  void receiveOneByOne(queue, recorder);
  while (!ending()) {
    await sleep(random.exponential(SEND_MS));
    if (ending()) return;
    const options = { priority: random.integer(0, 2), delayMs: random.pick([0, 0, 500]) };
    const text = recorder.freshValue();
    await queue
      .send(text, options)
      .then(() => recorder.tell({ kind: "messageSent", text }))
      .catch((error: unknown) => recorder.failed("send", error));
  }
}

/** Acknowledges or rejects each message explicitly, so that the response can be observed. */
async function receiveOneByOne(queue: MessageQueue, recorder: Recorder): Promise<void> {
  for (;;) {
    try {
      const message = await queue.receive();
      try {
        await work(message, recorder);
        await message.done();
        recorder.tell({ kind: "messageDone", text: message.text() });
      } finally {
        await message[Symbol.asyncDispose]();
      }
    } catch (error) {
      if (error instanceof WorkFailed) continue;
      recorder.failed("receive", error);
      await sleep(WORK_MAX_MS);
    }
  }
}

/** An intentional failure to process a message. */
class WorkFailed extends Error {}

async function work(message: Message, recorder: Recorder): Promise<void> {
  const { random } = currentProcess();
  const { key: path, attempt, token } = message;
  const text = message.text();
  recorder.tell({ kind: "messageDelivered", text, delivery: attempt, token });
  await sleep(random.between(0, WORK_MAX_MS));
  if (!message.signal.aborted) recorder.tell({ kind: "stillOwned", path, token });
  if (random.chance(FAILS_CHANCE)) throw new WorkFailed("it failed");
  recorder.tell({ kind: "messageWorkedOn", text });
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
