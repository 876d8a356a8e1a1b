import type { Change } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { queuePath } from "../workload/messages.ts";
import { textOf } from "./entry-text.ts";
import { violated } from "./violation.ts";

type MessageEvent = Extract<
  ClientEvent,
  { kind: "messageSent" | "messageDelivered" | "messageWorkedOn" | "messageDone" }
>;

const message = new RegExp(`^${queuePath}/messages/[^/]+/[0-9]{16}$`);
const readyNow = `${queuePath}/messages/ready-`;

/**
 * Maximum milliseconds for which an older message may remain undelivered after the healed cluster has
 * settled.
 */
const WAITS_MS_MAX = 7_500;

interface Delivery {
  readonly delivery: number;
  readonly token: number;
}

/**
 * QUEUE: a sent message stays in the queue until it is processed successfully. A completed message is removed
 * and never redelivered. A redelivery is marked as such, and in a settled cluster no message waits for long.
 */
export class Messages {
  readonly #deliveries = new Map<string, Delivery[]>();
  readonly #workedOn = new Set<string>();
  /** The current key of each message; undefined once it is deleted. */
  readonly #places = new Map<string, string | undefined>();
  /** The messages whose completion was acknowledged to a receiver. */
  readonly #done = new Set<string>();
  /** When each message was written to its current key. */
  readonly #sinceMs = new Map<string, number>();
  #redelivered = 0;

  /** Number of repeated deliveries. */
  get redelivered(): number {
    return this.#redelivered;
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[], trueMs: number): void {
    for (const { key, entry, previous } of changes) {
      if (!message.test(key)) continue;
      if (entry !== undefined) {
        this.#queuedAt(key, textOf(entry) ?? "", trueMs);
        continue;
      }
      this.#sinceMs.delete(key);
      const text = textOf(previous) ?? "";
      if (this.#places.get(text) === key) this.#places.set(text, undefined);
      if (this.#workedOn.has(text) || changes.some((other) => textOf(other.entry) === text)) continue;
      violated("QUEUE", `the message ${text} left the queue, and no work on it had succeeded`, { key });
    }
  }

  #queuedAt(key: string, text: string, trueMs: number): void {
    if (this.#done.has(text))
      violated("QUEUE", `the message ${text} is done, and in the queue again`, { key });
    this.#places.set(text, key);
    this.#sinceMs.set(key, trueMs);
  }

  event(event: MessageEvent): void {
    const { client, text } = event;
    switch (event.kind) {
      case "messageSent":
        if (this.#places.has(text)) return;
        violated("QUEUE", `${client} was told that ${text} was sent, and it never was in the queue`);
        return;
      case "messageWorkedOn":
        this.#workedOn.add(text);
        return;
      case "messageDone":
        this.#done.add(text);
        if (this.#places.get(text) === undefined) return;
        violated("QUEUE", `${client} was told that ${text} is done, and it is still in the queue`);
        return;
      case "messageDelivered":
        this.#delivered(event);
        return;
    }
  }

  #delivered({ client, text, delivery, token }: Extract<MessageEvent, { kind: "messageDelivered" }>): void {
    const before = this.#deliveries.get(text) ?? [];
    this.#deliveries.set(text, [...before, { delivery, token }]);
    if (delivery > 1) this.#redelivered += 1;
    // Clients may report deliveries out of order, so check that the delivery count increases with the token
    // instead.
    const isTold = before.every((other) => other.token < token === other.delivery < delivery);
    if (isTold) return;
    violated("QUEUE", `${client} was not told that ${text} was delivered before`, {
      delivery,
      token,
      before,
    });
  }

  /** Checks for undelivered messages at the end of a run, if any client is a consumer. */
  finish(settledMs: number, trueMs: number): void {
    if (this.#deliveries.size === 0 || trueMs <= settledMs + WAITS_MS_MAX) return;
    for (const [key, sinceMs] of this.#sinceMs) {
      if (!key.startsWith(readyNow) || sinceMs > settledMs) continue;
      violated("QUEUE", `${key} waits in a cluster that has settled`, { sinceMs, settledMs, trueMs });
    }
  }
}
