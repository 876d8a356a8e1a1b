import type { HardState, LogEntry, LogPosition, Outgoing, Persist, Raft } from "../../raft/index.ts";
import type { LogStore } from "../../storage/log/log-store.ts";
import { nodeBounds } from "../bounds.ts";
import { Durations } from "../durations.ts";
import type { TracedEntries } from "../traces/traced-entries.ts";
import { during } from "../turn-shares.ts";
import type { Turns } from "../turns.ts";
import type { DataFiles } from "./data-files.ts";

/** The dependencies of `LogQueue`. */
export interface LogQueueParts {
  readonly log: Pick<LogStore, "commit">;
  readonly raft: Pick<Raft, "persisted" | "cut">;
  readonly turns: Pick<Turns, "guardAndSchedule">;
  readonly files: Pick<DataFiles, "explains">;
  readonly send: (messages: readonly Outgoing[]) => void;
  /** Undefined when tracing is off. */
  readonly tracing?: Pick<TracedEntries, "beginWrite"> | undefined;
}

/** A group of changes made durable by one sync, and the messages waiting for it. */
class Group {
  hardState: HardState | undefined;
  readonly entries: LogEntry[] = [];
  cut: LogPosition | undefined;
  leavesLostSegment = false;
  /** The position of the last entry of each Raft write request (`Persist`) in this group, in order. */
  readonly ends: LogPosition[] = [];
  readonly messages: Outgoing[] = [];
  readonly openedMs = performance.now();
  bytes = 0;
}

/**
 * Group commit: one sync of the log runs in the background, and the next group collects changes meanwhile.
 *
 * Invariants:
 * - Changes reach the log in the order in which Raft handed them out.
 * - Raft learns that entries are durable only after their sync has succeeded.
 * - A message is sent only when every change that was queued before it is durable. The exception is a
 *   heartbeat response, which promises only the term, and so waits only for the hard state.
 */
export class LogQueue {
  /** How long each group took to write and sync. */
  readonly writes = new Durations();
  readonly #parts: LogQueueParts;
  /** Oldest first. */
  readonly #groups: Group[] = [];
  /** The first group, once it is being written. */
  #syncing: Group | undefined;
  #votesDueMs = 0;

  constructor(parts: LogQueueParts) {
    this.#parts = parts;
  }

  /** Whether everything is durable. */
  get isEmpty(): boolean {
    return this.#groups.length === 0;
  }

  /** When the oldest change that is not durable was queued, in monotonic milliseconds. */
  get waitingSinceMs(): number | undefined {
    return this.#groups[0]?.openedMs;
  }

  /** Whether the write backlog is so large that a follower must stop accepting entries. */
  get isFull(): boolean {
    return this.#groups.reduce((sum, { bytes }) => sum + bytes, 0) >= nodeBounds.logQueueBytesMax;
  }

  /**
   * Whether this node's term and vote are not yet durable, or an equally slow voter could still be syncing
   * its response. The election must not time out during this period, or no election could complete on disks
   * slower than the timeout.
   */
  get areVotesSyncing(): boolean {
    return (
      this.#groups.some(({ hardState }) => hardState !== undefined) || performance.now() < this.#votesDueMs
    );
  }

  /** Queues a Ready's hard state and entries, and the messages that must wait until they are durable. */
  add(persist: Pick<Persist, "hardState" | "entries"> | undefined, messages: readonly Outgoing[]): void {
    if (persist !== undefined) this.#collect(persist);
    if (messages.length > 0) this.#sendWhenDurable(messages);
    this.#startSync();
  }

  /** Queues the removal of the entries up to `position`, which are applied. */
  cut(position: LogPosition): void {
    this.#openGroup().cut = position;
    this.#startSync();
  }

  /** Queues an attempt to continue in a new segment, because the current one is lost. */
  leaveLostSegment(): void {
    this.#openGroup().leavesLostSegment = true;
    this.#startSync();
  }

  #collect({ hardState, entries }: Pick<Persist, "hardState" | "entries">): void {
    const [first, last] = [entries[0], entries.at(-1)];
    if (hardState === undefined && first === undefined) return;
    const group = this.#openGroup();
    group.hardState = hardState ?? group.hardState;
    if (first === undefined || last === undefined) return;
    // A new leader may have replaced entries that are still queued.
    while ((group.entries.at(-1)?.index ?? 0) >= first.index) group.entries.pop();
    for (const entry of entries) {
      group.entries.push(entry);
      group.bytes += entry.data.length;
    }
    group.ends.push({ index: last.index, term: last.term });
  }

  #openGroup(): Group {
    const last = this.#groups.at(-1);
    if (last !== undefined && last !== this.#syncing && last.bytes < nodeBounds.logGroupBytes) return last;
    const group = new Group();
    this.#groups.push(group);
    return group;
  }

  #sendWhenDurable(messages: readonly Outgoing[]): void {
    const due: Outgoing[] = [];
    for (const outgoing of messages) {
      const awaited =
        outgoing.message.kind === "heartbeatResult"
          ? this.#groups.findLast(({ hardState }) => hardState !== undefined)
          : this.#groups.at(-1);
      if (awaited === undefined) due.push(outgoing);
      // Dropping a message is safe: Raft treats it as network loss.
      else if (awaited.messages.push(outgoing) > nodeBounds.logGroupMessagesMax) awaited.messages.shift();
    }
    this.#parts.send(due);
  }

  #startSync(): void {
    const [group] = this.#groups;
    if (group === undefined || this.#syncing !== undefined) return;
    this.#syncing = group;
    const { log, turns, tracing } = this.#parts;
    const written = tracing?.beginWrite(group.entries);
    const beganMs = performance.now();
    const done = (error: unknown): void =>
      turns.guardAndSchedule(() => {
        // The group stays pending, as on a stalled disk. An exit could destroy the only copy of the data.
        if (error !== null && this.#parts.files.explains(error)) return;
        if (error !== null) throw error;
        const nowMs = performance.now();
        const tookMs = nowMs - beganMs;
        this.writes.add(tookMs);
        if (group.hardState !== undefined)
          this.#votesDueMs = nowMs + Math.min(tookMs, nodeBounds.voteSyncMsMax);
        written?.();
        this.#synced(group);
      });
    during("log", () => log.commit(group, done));
  }

  #synced({ cut, ends, messages }: Group): void {
    const { raft, send } = this.#parts;
    this.#groups.shift();
    this.#syncing = undefined;
    if (cut !== undefined) raft.cut(cut);
    for (const end of ends) raft.persisted(end);
    send(messages);
    this.#startSync();
  }
}
