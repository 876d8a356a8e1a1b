/** What mutations that come by some protocol may ask for. */
export interface MutationLimits {
  /** Operations of a transaction, nested ones included. */
  readonly txnOperationsMax: number;
  readonly leaseTtlMaxMs: number;
  /** Whether the protocol has no pages, so that the reads of a transaction are complete or fail. */
  readonly readsWhole?: true;
}
