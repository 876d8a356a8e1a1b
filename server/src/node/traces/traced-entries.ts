import type { EntryTraces, PeerMessage, Written } from "#proto";
import type { LogEntry } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";
import type { Span, Tracer } from "./tracer.ts";

/** A log entry with traced commands. */
interface TracedEntry {
  /** One per trace: the parent of the spans for what this node and its followers do with the entry. */
  readonly spans: readonly Span[];
  /** The event at which this node ends the spans; "others" if other code ends them, or they have ended. */
  readonly endedBy: "write" | "commit" | "others";
}

/**
 * Tracks recent log entries that contain traced commands. Trace contexts travel with the entries but are not
 * stored in the log. The leader keeps them until the size limit is reached, so that slow followers also
 * appear in the traces.
 */
export class TracedEntries {
  readonly #tracer: Tracer;
  /** By index, in the order in which they were added. */
  readonly #entries = new Map<number, TracedEntry>();

  constructor(tracer: Tracer) {
    this.#tracer = tracer;
  }

  /** Records that this leader appended commands from its own clients. `spans` are their commit spans. */
  appended(index: number, spans: readonly Span[]): void {
    this.#add(index, { spans, endedBy: "others" });
  }

  /** Records that this leader appended commands forwarded by another node. */
  appendedFor(index: number, traces: EntryTraces): void {
    this.#add(index, { spans: this.#follow("commit", traces), endedBy: "commit" });
  }

  /** Attaches the entries' trace contexts to an outgoing message for a follower. */
  addTo({ message }: Written<PeerMessage>): void {
    if (message.case !== "appendEntries" || this.#entries.size === 0) return;
    for (const entry of message.value.entries) {
      const traced = this.#entries.get(Number(entry.index));
      if (traced !== undefined) entry.traces = tracesOf(traced.spans);
    }
  }

  /** Records the traces of entries that this follower received. */
  received({ message }: PeerMessage): void {
    if (message.case !== "appendEntries") return;
    for (const { index, traces } of message.value.entries) {
      if (traces === undefined) continue;
      this.#add(Number(index), { spans: this.#follow("append", traces), endedBy: "write" });
    }
  }

  /**
   * Called before entries are written to the log. Returns a function to call after the write, or undefined if
   * there are no traced entries.
   */
  beginWrite(entries: readonly LogEntry[]): (() => void) | undefined {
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

  /** Called when this node learns that an entry is committed. */
  committed(index: number): void {
    const traced = this.#entries.get(index);
    if (traced?.endedBy !== "commit") return;
    for (const span of traced.spans) span.end();
    this.#entries.set(index, { spans: traced.spans, endedBy: "others" });
  }

  /** Forgets the traced entries, because a new leader may overwrite them. */
  leaderChanged(): void {
    for (const { spans, endedBy } of this.#entries.values()) {
      if (endedBy !== "others") for (const span of spans) span.end("OUTCOME_UNKNOWN");
    }
    this.#entries.clear();
  }

  #add(index: number, traced: TracedEntry): void {
    if (traced.spans.length === 0) return;
    this.#entries.set(index, traced);
    if (this.#entries.size <= nodeBounds.tracedEntriesMax) return;
    const [oldest] = this.#entries.keys();
    if (oldest !== undefined) this.#entries.delete(oldest);
  }

  #follow(name: string, { spans }: EntryTraces): Span[] {
    return spans.flatMap((context) => this.#tracer.follow(name, context) ?? []);
  }
}

/** Converts spans to the trace contexts that are sent to other nodes. */
export function tracesOf(spans: readonly Span[]): EntryTraces {
  return { $typeName: "quorate.v1.EntryTraces", spans: spans.map(({ context }) => context) };
}
