import type * as cluster from "#proto/v1/cluster";
import type * as v1 from "#proto/v1/types";

/** Fields that are typed as required, because the responses that the page reads always set them. */
type Present = "path" | "name" | "port" | "code";

/**
 * A message of quorate.v1 in JSON: 64-bit numbers are strings, bytes are base64, and a field that is 0, false
 * or empty is absent.
 */
type Json<Field> = Field extends bigint | Uint8Array
  ? string
  : Field extends readonly (infer Item)[]
    ? readonly Json<Item>[]
    : Field extends object
      ? {
          readonly [Name in Exclude<keyof Field, `$${string}` | Present>]?: Json<NonNullable<Field[Name]>>;
        } & {
          readonly [Name in Extract<keyof Field, Present>]: string;
        }
      : Field;

export type Entry = Json<v1.Entry> & {
  /** For the entry of a lock: whether the user may force its release. */
  readonly mayDelete?: boolean;
};

/** A node of the key tree: a key, a directory, or both. */
export interface TreeNode {
  readonly path: string;
  readonly isKey?: boolean;
  /** Whether the key is attached to a session or lease. */
  readonly isLeased?: boolean;
  readonly isDirectory?: boolean;
}

/** A response that a node without a quorum serves from its own state. */
export interface MaybeStale {
  readonly stale?: true;
}

export interface ChildrenResponse extends MaybeStale {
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
  /** Set after a sign-out, if the token with which the user had signed in remains valid. */
  readonly keepsToken?: boolean;
  readonly user?: string;
  readonly roles?: readonly string[];
  readonly administrator?: boolean;
  /** Whether the node runs with `--console read-only`. */
  readonly readOnly?: boolean;
  /** The roots of the subtrees that the user may browse. */
  readonly places?: readonly string[];
  /** Keys that the user may read without having access to their subtrees. */
  readonly singleKeys?: readonly string[];
  readonly node?: string;
}

/** The user's permissions to change a path or the keys below it. */
export interface Rights {
  readonly write: boolean;
  readonly delete: boolean;
  readonly quota: boolean;
  /** The path of the configuration if the key is one of its documents or its schema; otherwise "". */
  readonly configuration?: string;
}

export type Status = Partial<Json<Omit<cluster.StatusResponse, "role">>> & {
  readonly role?: `ROLE_${Exclude<keyof typeof cluster.Role, "UNSPECIFIED">}`;
};

export type Report = Json<cluster.ReportResponse>;

export interface Member extends Json<cluster.Member> {
  readonly status?: Status;
  readonly report?: Report;
  /** Why the member did not respond. */
  readonly problem?: string;
  /** Set if the member has no status, but may be working normally. */
  readonly isUnknown?: boolean;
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
  /** host:port of the session's client; "" if it is disconnected, null if that is unknown. */
  readonly address: string | null;
  readonly client?: Json<v1.ClientInfo>;
  /** The first few keys attached to the lease. */
  readonly paths: readonly string[];
}

export interface Holdings {
  readonly leases: readonly Lease[];
  /** Set if there is another page: the ID after which it starts. */
  readonly after?: string;
}

/** The directories that a search found, and whether the search was complete. */
export interface Found<Of> {
  readonly found: readonly Of[];
  readonly isAll: boolean;
}

/** Converts a numeric JSON field, which may be a string or absent, to a number. */
export function numberOf(field: string | number | undefined): number {
  return Number(field ?? 0);
}

/** The Unix time of a change in milliseconds; undefined if it has none. */
export function timeOf({ timeMs }: Pick<Entry, "timeMs">): number | undefined {
  return numberOf(timeMs) || undefined;
}
