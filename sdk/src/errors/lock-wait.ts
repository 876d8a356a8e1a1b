/** A holder or waiter of a lock, semaphore or election. */
export interface LockContender {
  /** Whether it holds the lock or waits for it. */
  readonly state: "holds" | "waits";
  /** The `value` or candidate's name that it supplied; "" for none. */
  readonly name: string;
  /** Its fencing token. A semaphore's waiter gets another with its permit. */
  readonly token: number;
  /** For a client of the etcd API: its lease ID in hexadecimal, as etcdctl prints it. */
  readonly etcdLease?: string;
  /** For a detached lock: the milliseconds until it expires. */
  readonly detached?: { readonly remainingMs: number };
  /** Its process, by its own report. Undefined if it reports none, or if `clientDenied` is set. */
  readonly client: { readonly application: string; readonly host: string; readonly pid: number } | undefined;
  /** Set by `who` if the node did not show the process, because the contender has just left. */
  readonly clientDenied?: true;
  /** When it joined the queue, in ISO 8601 and by a node's clock; null before feature level 16. */
  readonly queuedAt: string | null;
  /** When it acquired the lock; null for a waiter, a read-write lock, or compacted history. */
  readonly acquiredAt: string | null;
}

/** Why a lock, permit or leadership was not acquired within its timeout. */
export type LockWait =
  | {
      /** At or just before the deadline, the cluster confirmed that others were ahead of this call. */
      readonly reason: "busy";
      /** The lock. For `lockAll`, the one that the call was waiting for. */
      readonly key: string;
      /**
       * The oldest holder, with the details that arrived in time; undefined if it is unknown. Its `queuedAt`
       * and `acquiredAt` are null: `who` reads them.
       */
      readonly holder: Omit<LockContender, "name"> | undefined;
      /** The number of holders. */
      readonly holding: number;
      /** The number of waiters, not counting this call. */
      readonly waiting: number;
      /** Whether only the front of a long queue was read, so that the numbers are lower bounds. */
      readonly isPartial: boolean;
    }
  | {
      /**
       * `no-response`: no node responded for about a second, or the connection had failed. `unknown`: at
       * the deadline the request was unconfirmed, the lock was free, or its queue was not read in time.
       */
      readonly reason: "no-response" | "unknown";
      /** The lock. For `lockAll`, the one that the call was waiting for. */
      readonly key: string;
    };
