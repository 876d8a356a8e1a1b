import type { Client } from "@grpc/grpc-js";

/**
 * The connections to nodes that rejected a hello for lack of a leader, kept for the next attempt. A new
 * connection costs many times as much CPU time as a hello, and a fleet that kept dialling would delay the
 * election that it waits for.
 */
export class SpareChannels {
  readonly #channels = new Map<string, Client>();

  keep(endpoint: string, channel: Client): void {
    this.take(endpoint)?.close();
    this.#channels.set(endpoint, channel);
  }

  take(endpoint: string): Client | undefined {
    const channel = this.#channels.get(endpoint);
    this.#channels.delete(endpoint);
    return channel;
  }

  close(): void {
    if (this.#channels.size === 0) return;
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
  }
}
