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
   * `sound`: all checksums match. `damaged`: a checksum does not match, or data is missing. `missing`: the
   * log continues in this segment, but the file does not exist. `unread`: it follows a damaged segment, so it
   * may or may not belong to the log. `unused`: obsolete or not yet in use.
   */
  readonly condition: "sound" | "damaged" | "missing" | "unread" | "unused";
  /** Log entries that were read from it; some may have been replaced by later ones. */
  readonly entries: number;
}

/** The content of a directory's log, up to the first corruption. */
export interface LogReport {
  /** The node's last term, and the member that it voted for in that term (null if none). */
  readonly term: number;
  readonly votedFor: string | null;
  /** Indexes of the first and last entries. If the log is empty, `firstIndex` is greater than `lastIndex`. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** Term of the last entry. */
  readonly lastTerm: number;
  /** Bytes of data of all entries. */
  readonly bytes: number;
  readonly segments: readonly SegmentReport[];
  /** A torn write that was never acknowledged and that the next start will skip, or null if there is none. */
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
  /** Number of leases, including sessions. */
  readonly leases: number;
  /** Bytes of keys, values and history. */
  readonly bytes: number;
  /** Id of the history, 16 hexadecimal digits; null while it has none. */
  readonly history: string | null;
}

/** The origin of a data directory created by `quorate recover`. */
export interface RecoveryRecord {
  /** The time of the recovery, in ISO 8601. */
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
  /** The revision of the snapshot file, if the data came from one. */
  readonly revision?: number;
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
   * The position of the directory's last entry, from the log or from a newer installed snapshot. Of two
   * members, the one with the higher term, or the higher index if the terms are equal, holds every
   * acknowledged entry that the other does.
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
  /** The surviving member's data directory. Its files are not modified. */
  readonly from: string;
  /** The new directory: empty, or not existing yet, unless `inPlace` is set. */
  readonly to: string;
  /** Whether `to` may hold a member's data, which is then kept in a subdirectory. It may equal `from`. */
  readonly inPlace?: boolean;
  /** Name of the new cluster's only member. */
  readonly name: string;
  /** host:port at which the members that join later dial it. */
  readonly peerAddress: string;
  /** Whether to recover whatever is readable from a directory that is too damaged to start a node. */
  readonly force: boolean;
}

/** Where a snapshot is restored, and the new cluster's only member. */
export interface RestoreOptions extends Pick<RecoveryOptions, "to" | "inPlace" | "name" | "peerAddress"> {
  /** The name of the snapshot file, which is saved in the recovery record. */
  readonly from: string;
  /** Revisions to skip after the snapshot's; a billion by default. */
  readonly raisedBy: number | undefined;
  /** Whether no other node is restored, so that this one may start the cluster whatever its name. */
  readonly isOnlyNode?: boolean;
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
  /** Whether authentication is on in the data. */
  readonly authentication: boolean;
  readonly from: RecoveryRecord;
  /** The subdirectory that holds the directory's earlier data, if it had any. */
  readonly retired?: string | undefined;
}

/** The result of `regain`. */
export interface Regained {
  readonly user: string;
  /** Valid once the node has been started. It is not shown again. */
  readonly token: string;
  /** The name of the node that must be started to activate the token. */
  readonly node: string;
}
