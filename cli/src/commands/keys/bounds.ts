/** The number of compares and operations per transaction that every cluster accepts. */
export const TXN_OPS_MAX = 128;

/**
 * The maximum size of the keys and values in one transaction: three quarters of the 2 MiB request limit, to
 * allow for overhead.
 */
export const TXN_BYTES_MAX = 1_572_864;

/**
 * The maximum number of transactions in flight during a restore: enough to hide round trips and share fsyncs.
 */
export const RESTORE_TXNS_MAX = 8;

/**
 * The maximum bytes in flight during a restore: a transaction's timeout also runs while earlier ones are
 * being sent.
 */
export const RESTORE_BYTES_MAX = 2 * TXN_BYTES_MAX;
