import { addAbortListener } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../eventually.ts";
import { TestProcess } from "../../../test-process.ts";
import { environment } from "./configuration.ts";
import type { Member } from "./member.ts";

/** Milliseconds between a write's response and the next write to the same member. */
const PAUSE_MS = 20;

/** A row that a member has acknowledged. */
interface Acknowledged {
  readonly member: string;
  readonly sentMs: number;
  readonly atMs: number;
  readonly timeline: number;
}

/**
 * Writes rows to every member continuously; only the primary accepts them. PostgreSQL starts a new timeline
 * at each promotion, so a row accepted on an earlier timeline after a row on a later one proves that there
 * were two primaries.
 */
export class Writers {
  /** The acknowledged writes, by row number. */
  readonly #rows = new Map<number, Acknowledged>();
  /** The name of each timeline's primary. */
  readonly #primaries = new Map<number, string>();
  readonly #ending = new AbortController();
  readonly #loops: readonly Promise<void>[];
  readonly faults: string[] = [];
  #last = 0;
  #latest: Acknowledged | undefined;

  constructor(members: readonly Member[]) {
    this.#loops = members.map((member) => this.#write(member));
  }

  get rows(): ReadonlyMap<number, Acknowledged> {
    return this.#rows;
  }

  /** The timeline and member that acknowledged the last row. */
  get latest(): Acknowledged | undefined {
    return this.#latest;
  }

  /**
   * Waits until a member other than `not` accepts a newly sent row. Resolves with the elapsed milliseconds.
   */
  async next(not?: string): Promise<number> {
    const fromMs = performance.now();
    await eventually(
      () => this.#latest !== undefined && this.#latest.sentMs > fromMs && this.#latest.member !== not,
      "a member that takes a row",
      120_000,
    );
    return (this.#latest?.atMs ?? 0) - fromMs;
  }

  /** The longest gap between two accepted rows since `sinceMs`, in milliseconds. */
  longestGapMs(sinceMs: number): number {
    let beforeMs = sinceMs;
    let longest = 0;
    for (const { atMs } of this.#rows.values()) {
      if (atMs < sinceMs) continue;
      longest = Math.max(longest, atMs - beforeMs);
      beforeMs = atMs;
    }
    return longest;
  }

  async end(): Promise<void> {
    this.#ending.abort();
    await Promise.all(this.#loops);
  }

  async #write(member: Member): Promise<void> {
    while (!this.#ending.signal.aborted) {
      await this.#connection(member);
      await sleep(PAUSE_MS * 5);
    }
  }

  /** Writes rows over one connection until it fails. */
  async #connection({ name, ports }: Member): Promise<void> {
    const command = ["psql", "-h", "127.0.0.1", "-p", String(ports.postgres), "-XqtA"];
    await using psql = new TestProcess(command, {
      env: environment,
      stdin: "pipe",
      stdout: "pipe",
      stderr: "ignore",
    });
    using _ = addAbortListener(this.#ending.signal, () => psql.signal("SIGKILL"));
    let row = 0;
    let sentMs = 0;
    let before = 0;
    const send = (): void => {
      row = this.#last += 1;
      sentMs = performance.now();
      before = Math.max(0, ...this.#primaries.keys());
      const timeline = "left(pg_walfile_name(pg_current_wal_insert_lsn()), 8)";
      psql.child.stdin?.write(`INSERT INTO rows VALUES (${row}) RETURNING ${timeline};\n\\echo answered\n`);
    };
    send();
    for await (const line of psql.lines()) {
      if (line === "answered") {
        await sleep(PAUSE_MS);
        send();
      } else
        this.#take(row, before, {
          member: name,
          sentMs,
          atMs: performance.now(),
          timeline: Number.parseInt(line, 16),
        });
    }
  }

  #take(row: number, before: number, taken: Acknowledged): void {
    const { member, timeline } = taken;
    this.#rows.set(row, taken);
    this.#latest = taken;
    const primary = this.#primaries.get(timeline) ?? member;
    this.#primaries.set(timeline, primary);
    if (primary !== member || timeline < before)
      this.faults.push(`${member} took row ${row} on timeline ${timeline}, when ${before} had begun`);
  }
}
