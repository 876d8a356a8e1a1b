/** The most compares and operations in one transaction: the server's limit, also that of older servers. */
export const PARTS_MAX = 128;

/**
 * The most bytes of keys and values in one transaction: three quarters of a request's 2 MiB, to leave room
 * for the rest.
 */
export const TXN_BYTES_MAX = 1_572_864;

/** The most transactions that a restore has in flight: enough to hide round trips and share syncs. */
export const RESTORE_TXNS_MAX = 8;

/**
 * The maximum bytes in flight during a restore: a transaction's timeout also runs while earlier ones are
 * being sent.
 */
export const RESTORE_BYTES_MAX = 2 * TXN_BYTES_MAX;
