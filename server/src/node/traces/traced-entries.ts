import type { EntryTraces, PeerMessage } from "@quorate/proto";
import { bounds } from "../../bounds.js";
import type { LogEntry } from "../../raft/index.js";
import type { Span, Tracer } from "./tracer.js";

/** A log entry with traced commands. */
interface TracedEntry {
  /** One per trace: the parent of the spans for what this node and its followers do with the entry. */
  readonly spans: readonly Span[];
  /** The event at which this node ends the spans; "others" if other code ends them, or they have ended. */
  readonly endedBy: "write" | "commit" | "others";
}

/**
 * The recent log entries with traced commands. Their traces are sent from node to node along with them, but
 * are not in the log. A leader remembers them as long as there is room, so that slow followers show up in
 * them, too.
 */
export class TracedEntries {
  readonly #tracer: Tracer;
  /** By index, in the order in which they were added. */
  readonly #entries = new Map<number, TracedEntry>();

  constructor(tracer: Tracer) {
    this.#tracer = tracer;
  }

  /** This node, as the leader, appended commands of its own callers; `spans` are those of the commits. */
  appended(index: number, spans: readonly Span[]): void {
    this.#add(index, { spans, endedBy: "others" });
  }

  /** This node, as the leader, appended commands that another node sent. */
  appendedFor(index: number, traces: EntryTraces): void {
    this.#add(index, { spans: this.#follow("commit", traces), endedBy: "commit" });
  }

  /** Adds the traces of entries to the message that takes them to a follower. */
  addTo({ message }: PeerMessage): void {
    if (message.case !== "appendEntries" || this.#entries.size === 0) return;
    for (const entry of message.value.entries) {
      const traced = this.#entries.get(Number(entry.index));
      if (traced !== undefined) entry.traces = tracesOf(traced.spans);
    }
  }

  /** This node, as a follower, received entries. */
  received({ message }: PeerMessage): void {
    if (message.case !== "appendEntries") return;
    for (const { index, traces } of message.value.entries) {
      if (traces === undefined) continue;
      this.#add(Number(index), { spans: this.#follow("append", traces), endedBy: "write" });
    }
  }

  /**
   * The log is about to be written. Returns a function to call afterwards; undefined when no traced entries
   * are known.
   */
  writing(entries: readonly LogEntry[]): (() => void) | undefined {
    if (this.#entries.size === 0) return undefined;
    const ending: Span[] = [];
    for (const { index } of entries) {
      const traced = this.#entries.get(index);
      if (traced === undefined) continue;
      for (const span of traced.spans) ending.push(span.begin("log write"));
      if (traced.endedBy !== "write") continue;
      ending.push(...traced.spans);
      this.#entries.delete(index);
    }
    return () => {
      for (const span of ending) span.end();
    };
  }

  /** This node has learnt that an entry is committed. */
  committed(index: number): void {
    const traced = this.#entries.get(index);
    if (traced?.endedBy !== "commit") return;
    for (const span of traced.spans) span.end();
    this.#entries.set(index, { spans: traced.spans, endedBy: "others" });
  }

  /** Another leader may replace the entries with others. */
  leaderChanged(): void {
    for (const { spans, endedBy } of this.#entries.values()) {
      if (endedBy !== "others") for (const span of spans) span.end("OUTCOME_UNKNOWN");
    }
    this.#entries.clear();
  }

  #add(index: number, traced: TracedEntry): void {
    if (traced.spans.length === 0) return;
    this.#entries.set(index, traced);
    if (this.#entries.size <= bounds.tracedEntriesMax) return;
    const [oldest] = this.#entries.keys();
    if (oldest !== undefined) this.#entries.delete(oldest);
  }

  #follow(name: string, { spans }: EntryTraces): Span[] {
    return spans.flatMap((context) => this.#tracer.follow(name, context) ?? []);
  }
}

/** The traces of spans, as they are sent to other nodes. */
export function tracesOf(spans: readonly Span[]): EntryTraces {
  return { $typeName: "quorate.v1.EntryTraces", spans: spans.map(({ context }) => context) };
}
