// The messages of quorate.v1 as JSON has them: numbers of 64 bits are texts, bytes are base64, and what is 0,
// false or empty is missing.

export interface Entry {
  readonly path: string;
  readonly value?: string;
  readonly createRevision?: string;
  readonly modRevision?: string;
  readonly version?: string;
  readonly leaseId?: string;
  readonly user?: string;
  /** There was no room for the value in the answer. */
  readonly valueOmitted?: boolean;
}

/** A place in the tree: a key, a directory, or both. */
export interface TreeNode {
  readonly path: string;
  readonly isKey?: boolean;
  /** Whether the key goes with a session or lease. */
  readonly isLeased?: boolean;
  readonly isDirectory?: boolean;
}

export interface ChildrenAnswer {
  readonly nodes: readonly TreeNode[];
  readonly more: boolean;
}

export interface KeyEvent {
  readonly kind: "EVENT_KIND_PUT" | "EVENT_KIND_DELETE";
  readonly entry: Entry;
}

export interface Me {
  readonly secured: boolean;
  readonly signedIn: boolean;
  readonly user?: string;
  readonly roles?: readonly string[];
  readonly administrator?: boolean;
  /** Whether the node runs with `--console read-only`. */
  readonly readOnly?: boolean;
  /** Where the user can begin to look at keys. */
  readonly places?: readonly string[];
  /** Keys that the user may see without what is below them. */
  readonly singleKeys?: readonly string[];
  readonly node?: string;
}

/** What the user may change at a path, or below it. */
export interface Rights {
  readonly write: boolean;
  readonly delete: boolean;
  readonly quota: boolean;
}

export interface Status {
  readonly name?: string;
  readonly role?: "ROLE_FOLLOWER" | "ROLE_CANDIDATE" | "ROLE_LEADER" | "ROLE_LEARNER";
  readonly clusterId?: string;
  readonly term?: string;
  readonly leaderId?: string;
  readonly revision?: string;
  readonly compactedRevision?: string;
  readonly appliedIndex?: string;
  readonly commitIndex?: string;
  readonly stateHash?: string;
  readonly historyId?: string;
  readonly version?: string;
  readonly keyCount?: string;
  readonly leaseCount?: string;
  readonly watchCount?: string;
  readonly unheard?: boolean;
  readonly stalled?: boolean;
  readonly diskLow?: boolean;
  readonly memoryLow?: boolean;
}

export interface Durations {
  readonly boundsUs?: readonly string[];
  readonly counts?: readonly string[];
}

export interface Report {
  /** Its clock, in milliseconds since 1970. */
  readonly timeMs?: string;
  readonly uptimeMs?: string;
  readonly memoryBytes?: string;
  /** Thousandths. */
  readonly heapShare?: number;
  readonly diskFreeBytes?: string;
  readonly diskMinBytes?: string;
  readonly spaceBytes?: string;
  readonly spaceBytesMax?: string;
  readonly leasesMax?: string;
  readonly sessionStreams?: string;
  readonly clientWatches?: string;
  readonly clientWatchesMax?: string;
  readonly heartbeatMs?: number;
  readonly electionTimeoutMs?: number;
  readonly logWrites?: Durations;
  readonly turns?: readonly { readonly cause: string; readonly cpuUs?: string }[];
  readonly auditRecordsLost?: string;
  readonly consoleExposed?: boolean;
  readonly certificates?: readonly {
    readonly port: string;
    readonly expiresMs?: string;
    readonly foreignRevocationLists?: boolean;
    readonly revoked?: number;
    readonly filesProblem?: string;
  }[];
  readonly backups?: { readonly failing?: boolean; readonly everyMs?: string; readonly ageMs?: string };
  readonly operations?: readonly {
    readonly name: string;
    readonly count?: string;
    readonly durations?: Durations;
  }[];
  readonly failures?: readonly { readonly code: string; readonly count?: string }[];
  readonly leaderships?: readonly {
    readonly timeMs?: string;
    readonly term?: string;
    readonly leader?: string;
    readonly cause?: string;
    readonly reason?: string;
  }[];
}

export interface Member {
  readonly name: string;
  readonly memberId?: string;
  readonly peerAddress?: string;
  readonly clientEndpoint?: string;
  readonly learner?: boolean;
  readonly leader?: boolean;
  readonly format?: number;
  readonly zone?: string;
  readonly status?: Status;
  readonly report?: Report;
  /** Why it did not answer. */
  readonly problem?: string;
}

export interface Survey {
  /** The node that serves this page. */
  readonly own: string;
  readonly nodes: readonly Member[];
}

/** A lease, or the session of a client. */
export interface Lease {
  readonly leaseId: string;
  readonly session?: boolean;
  readonly remainingMs?: string;
  readonly grantedTtlMs?: string;
  readonly keyCount?: string;
  readonly user: string;
  /** host:port of the session's client; "" if that is not known. */
  readonly address: string;
  /** Its first keys. */
  readonly paths: readonly string[];
}

export interface Holdings {
  readonly leases: readonly Lease[];
  readonly entries: readonly Entry[];
  readonly after?: string;
}

/** Directories of one kind, and whether these are all that there are. */
export interface Found<Of> {
  readonly found: readonly Of[];
  readonly isAll: boolean;
}

/** The number in such a field. */
export function numberOf(field: string | number | undefined): number {
  return Number(field ?? 0);
}
