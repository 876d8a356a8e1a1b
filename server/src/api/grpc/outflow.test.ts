import { describe, expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { UnsentBytes } from "../../operations/limits/unsent-bytes.ts";
import { Outflow, type ReplyStream } from "./outflow.ts";

class Stream implements ReplyStream<string> {
  readonly written: string[] = [];
  readonly #unsent: (() => void)[] = [];
  paused = false;

  write(reply: string, sent: () => void): boolean {
    this.written.push(reply);
    this.#unsent.push(sent);
    return true;
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    this.paused = false;
  }

  /** Simulates the client reading the oldest reply. */
  taken(): void {
    this.#unsent.shift()?.();
  }
}

describe("stream flow control", () => {
  it("releases a reply's memory once, when the reply is sent or the stream closes", () => {
    const stream = new Stream();
    const outflow = new Outflow(stream, new UnsentBytes(), () => undefined);
    const released: string[] = [];
    for (const reply of ["read", "unread"]) outflow.write(reply, 0, { release: () => released.push(reply) });
    stream.taken();
    expect(released).toEqual(["read"]);
    outflow.close();
    stream.taken();
    expect(released).toEqual(["read", "unread"]);
  });

  it("pauses reading requests at the limit of unsent bytes, and resumes at half of it", () => {
    const stream = new Stream();
    let drains = 0;
    const outflow = new Outflow(stream, new UnsentBytes(), () => drains++);
    const quarter = bounds.streamUnsentBytesMax / 4;
    const write = (): void => {
      outflow.reserve(quarter);
      outflow.write("reply", quarter);
    };
    for (let i = 0; i < 3; i++) write();
    expect([outflow.blocked, stream.paused]).toEqual([false, false]);
    write();
    expect([outflow.blocked, stream.paused]).toEqual([true, true]);
    stream.taken();
    expect([outflow.blocked, stream.paused, drains]).toEqual([true, true, 0]);
    stream.taken();
    expect([outflow.blocked, stream.paused, drains]).toEqual([false, false, 1]);
  });

  it("reserved bytes count towards flow control before they are written", () => {
    const stream = new Stream();
    const outflow = new Outflow(stream, new UnsentBytes(), () => undefined);
    outflow.reserve(bounds.streamUnsentBytesMax);
    expect([outflow.blocked, stream.paused, stream.written]).toEqual([true, true, []]);
  });
});
