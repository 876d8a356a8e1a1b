/**
 * Guesses whether a key is an election entry that was resumed with a new lease. Neither etcd nor a backup
 * below feature level 14 records a key's original lease, so this checks whether the name ends in a different
 * generated lease ID (14 to 16 hex digits).
 */
export function isResumedEntry(key: string, lease: bigint, version: number): boolean {
  const name = /\/([1-7]?[0-9a-f]{15}|1[0-9a-f]{13})$/.exec(key)?.[1];
  return name !== undefined && lease !== 0n && version > 1 && name !== lease.toString(16);
}
