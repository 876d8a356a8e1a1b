import { create } from "@bufbuild/protobuf";
import { describe, expect, it } from "vitest";
import { type PeerMessage, PeerMessageSchema, type TraceContext } from "#proto";
import type { LogEntry } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";
import { TracedEntries, tracesOf } from "./traced-entries.ts";
import type { Span, Tracer } from "./tracer.ts";

/** A tracer that records the start and end of each span, with the names of its ancestors. */
function noting() {
  const notes: string[] = [];
  const begin = (name: string): Span => {
    notes.push(`+${name}`);
    const context: TraceContext = { $typeName: "quorate.v1.TraceContext", traceparent: name, tracestate: "" };
    const end = (error?: string): void =>
      void notes.push(`-${name}${error === undefined ? "" : ` ${error}`}`);
    return { context, begin: (below) => begin(`${name}/${below}`), end };
  };
  const follow: Tracer["follow"] = (name, { traceparent }) => begin(`${traceparent}/${name}`);
  const tracer: Tracer = { serve: (method) => begin(method), follow, dropped: 0 };
  const taken = (): string[] => notes.splice(0);
  return { begin, taken, entries: new TracedEntries(tracer) };
}

const entry = (index: number): LogEntry => ({ index, term: 1, kind: "commands", data: new Uint8Array() });

const append = (...indexes: number[]): PeerMessage =>
  create(PeerMessageSchema, {
    message: {
      case: "appendEntries",
      value: { entries: indexes.map((index) => ({ index: BigInt(index) })) },
    },
  });

/** Returns the trace contexts that a message carries for each of its entries. */
function contextsIn({ message }: PeerMessage): (string[] | undefined)[] {
  if (message.case !== "appendEntries") return [];
  return message.value.entries.map(({ traces }) => traces?.spans.map(({ traceparent }) => traceparent));
}

describe("the traces of log entries", () => {
  it("trace contexts are sent to followers with their entries, however late", () => {
    const { begin, entries } = noting();
    entries.appended(7, [begin("a"), begin("b")]);
    entries.committed(7);
    const message = append(6, 7);
    entries.addTo(message);
    expect(contextsIn(message)).toEqual([undefined, ["a", "b"]]);
  });

  it("a follower records its spans for an entry once, up to the log write", () => {
    const { begin, taken, entries } = noting();
    const leader = noting();
    leader.entries.appended(7, [begin("a")]);
    const message = append(7);
    leader.entries.addTo(message);
    taken();
    entries.received(message);
    entries.beginWrite([entry(7)])?.();
    expect(taken()).toEqual(["+a/append", "+a/append/log write", "-a/append/log write", "-a/append"]);
    expect(entries.beginWrite([entry(7)])).toBeUndefined();
  });

  it("the leader records a commit span for a forwarded entry", () => {
    const { begin, taken, entries } = noting();
    entries.appendedFor(7, tracesOf([begin("a")]));
    entries.committed(6);
    entries.committed(7);
    entries.committed(7);
    expect(taken()).toEqual(["+a", "+a/commit", "-a/commit"]);
  });

  it("entry traces are dropped when the leader changes", () => {
    const { begin, taken, entries } = noting();
    entries.appendedFor(7, tracesOf([begin("a")]));
    entries.leaderChanged();
    expect(taken()).toEqual(["+a", "+a/commit", "-a/commit OUTCOME_UNKNOWN"]);
    const message = append(7);
    entries.addTo(message);
    expect(contextsIn(message)).toEqual([undefined]);
  });

  it("only a bounded number of the newest entry traces is kept", () => {
    const { begin, entries } = noting();
    for (let index = 1; index <= nodeBounds.tracedEntriesMax + 1; index++)
      entries.appended(index, [begin("a")]);
    const message = append(1, 2);
    entries.addTo(message);
    expect(contextsIn(message)).toEqual([undefined, ["a"]]);
  });
});
