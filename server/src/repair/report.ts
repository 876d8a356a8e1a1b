/** Which member of which cluster a data directory belongs to. */
export interface IdentityReport {
  readonly name: string;
  /** 16 hexadecimal digits, as `quorate member list` shows it. */
  readonly memberId: string;
  /** 16 hexadecimal digits, as the log of its node shows it. */
  readonly clusterId: string;
  /**
   * The member's lifecycle stage: `fresh` has not participated yet, and `formed` participates. `removed`,
   * `diverged` and `disowned` may never participate again.
   */
  readonly standing: string;
  /** The random ID of the data directory, in hexadecimal. */
  readonly incarnation: string;
  /** The number of times a node was started on the directory. */
  readonly starts: number;
}

/** A member in the directory's newest configuration. */
export interface MemberReport {
  readonly name: string;
  /** 16 hexadecimal digits. */
  readonly memberId: string;
  readonly role: "voter" | "learner";
  /** host:port of its peer port. */
  readonly peerAddress: string;
}

/** One file of the log. */
export interface SegmentReport {
  readonly file: string;
  readonly bytes: number;
  /**
   * `sound`: every checksum in it matches. `damaged`: one does not, or a part is missing. `missing`: the log
   * continues in it, but it does not exist. `unread`: it follows a damaged one, so nothing tells whether it
   * belongs to the log. `unused`: not needed any more, or not yet.
   */
  readonly condition: "sound" | "damaged" | "missing" | "unread" | "unused";
  /** Log entries that were read from it; some may have been replaced by later ones. */
  readonly entries: number;
}

/** The content of a directory's log, up to the first corruption. */
export interface LogReport {
  /** The term that the node was in, and the member it voted for in it; null for nobody. */
  readonly term: number;
  readonly votedFor: string | null;
  /** Index of the first and last entry; the first is beyond the last when there is none. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** Term of the last entry. */
  readonly lastTerm: number;
  /** Bytes of data of all entries. */
  readonly bytes: number;
  readonly segments: readonly SegmentReport[];
  /**
   * Remains of a write that was cut short and never acknowledged, which the next start passes over; null for
   * none.
   */
  readonly torn: { readonly file: string; readonly offset: number; readonly bytes: number } | null;
}

/** The state in `state.db`, from which the log continues. */
export interface StateReport {
  /** Index of the last log entry in it, and that entry's term. */
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly revision: number;
  readonly compactedRevision: number;
  readonly keys: number;
  /** Leases, sessions among them. */
  readonly leases: number;
  /** Bytes of keys, values and history. */
  readonly bytes: number;
  /** Id of the history, 16 hexadecimal digits; null while it has none. */
  readonly history: string | null;
}

/** The origin of a data directory created by `quorate recover`. */
export interface RecoveryRecord {
  /** When, in ISO 8601. */
  readonly time: string;
  /** The directory or the snapshot file that was recovered from. For a file, the two ids below are "". */
  readonly from: string;
  /** The name of the member whose data was recovered. */
  readonly member: string;
  readonly memberId: string;
  readonly clusterId: string;
  readonly history: string | null;
  /** The last log entry in the recovered data. */
  readonly last: { readonly term: number; readonly index: number };
  /** The names of the abandoned members. */
  readonly members: readonly string[];
}

/** The result of inspecting a data directory. */
export interface Inspection {
  readonly directory: string;
  /** Whether a process is using the directory. If so, only its identity is read. */
  readonly inUse: boolean;
  /** Null when there is none, or it cannot be read. */
  readonly identity: IdentityReport | null;
  /**
   * The last entry that it holds, in the log or in a newer state that came with a snapshot. Of two members,
   * the one with the higher term, or the higher index if the terms are equal, holds every acknowledged entry
   * that the other does.
   */
  readonly last: { readonly term: number; readonly index: number };
  readonly log: LogReport | null;
  readonly state: StateReport | null;
  /** The members in the newest configuration, committed or not. */
  readonly members: readonly MemberReport[];
  readonly recovered: RecoveryRecord | null;
  /**
   * The problems that prevent a node from starting on the directory, each with a remedy; empty if there are
   * none.
   */
  readonly problems: readonly string[];
}

/** The source of a recovery, and the new cluster's only member. */
export interface RecoveryOptions {
  /** The data directory of a survivor, which stays as it is. */
  readonly from: string;
  /** The new directory: empty, or not existing yet. */
  readonly to: string;
  /** Name of the new cluster's only member. */
  readonly name: string;
  /** host:port at which the members that join later dial it. */
  readonly peerAddress: string;
  /** Recover also from a directory on which no node could start, as far as it can be read. */
  readonly force: boolean;
}

/** Where a snapshot is restored, and the new cluster's only member. */
export interface RestoreOptions extends Pick<RecoveryOptions, "to" | "name" | "peerAddress"> {
  /** The name of the snapshot file, for the record. */
  readonly from: string;
  /** Revisions to skip after the snapshot's; a billion by default. */
  readonly raisedBy: number | undefined;
}

/** The result of `quorate recover` or `quorate snapshot restore`. */
export interface Recovered {
  readonly directory: string;
  readonly name: string;
  readonly memberId: string;
  readonly clusterId: string;
  /** Id of the new history, 16 hexadecimal digits. */
  readonly history: string;
  readonly revision: number;
  readonly keys: number;
  readonly leases: number;
  readonly from: RecoveryRecord;
}

/** The result of `regain`. */
export interface Regained {
  readonly user: string;
  /** Valid once the node has been started. It is not shown again. */
  readonly token: string;
  /** The name of the node that must be started to activate the token. */
  readonly node: string;
}
