/** The faults for which the recovery time is promised. */
export const outageKinds = [
  "darkZone",
  "partitionedZone",
  "cutClients",
  "darkCluster",
  "forgetfulNat",
  "frozen",
  "killed",
  "noQuorum",
  "restart",
  "laggingFollower",
] as const;

export type OutageKind = (typeof outageKinds)[number];

/** An outage that has just begun. */
export interface BegunOutage {
  readonly kind: string;
  /** The names of the nodes that fail, or whose client connections do. */
  readonly nodes: readonly string[];
  readonly hitsLeader: boolean;
  /** After this time, a client that is served has not shown that it recovers by itself. */
  readonly untilMs: number;
}

/** The name under which a run counts the outages of one kind that the recovery check has judged. */
export function judgedCounter(kind: string, hitsLeader: boolean): string {
  return `judged ${kind} of ${hitsLeader ? "the leader" : "followers"}`;
}

/** Whose promised time has run out, so that a client that still waited would be a violation. */
export interface Judged {
  /** That of a client without a proxy that waits for a response. */
  readonly recovery: boolean;
  /** Those of pairs of a path and an activity, by `pairCounter`. */
  readonly pairs: readonly string[];
}

/** Tracks how many sessions the latest outage has hit, and which outages the recovery check has judged. */
export class OutageLog {
  /** The number of judged outages, by `judgedCounter` and `pairCounter`. */
  readonly counts: Record<string, number> = {};
  /** The number of sessions that the nodes of the latest outage had when it began. */
  failedSessions = 0;
  readonly #sessionStreams = new Map<object, { readonly host: string; readonly alive: boolean }>();
  #latest: BegunOutage | undefined;
  /** The counters that include the latest outage. */
  readonly #counted = new Set<string>();

  get latestKind(): string | undefined {
    return this.#latest?.kind;
  }

  sessionSeen(stream: object, server: { readonly host: string; readonly alive: boolean }): void {
    this.#sessionStreams.set(stream, server);
  }

  streamClosed(stream: object): void {
    this.#sessionStreams.delete(stream);
  }

  began(outage: BegunOutage): void {
    this.#latest = outage;
    this.#counted.clear();
    const servers = [...this.#sessionStreams.values()];
    this.failedSessions = servers.filter(({ host, alive }) => alive && outage.nodes.includes(host)).length;
  }

  judged({ recovery, pairs }: Judged, nowMs: number): void {
    const outage = this.#latest;
    if (outage === undefined || nowMs >= outage.untilMs) return;
    for (const counter of [...(recovery ? [judgedCounter(outage.kind, outage.hitsLeader)] : []), ...pairs]) {
      if (!this.#counted.has(counter)) this.counts[counter] = (this.counts[counter] ?? 0) + 1;
      this.#counted.add(counter);
    }
  }
}
