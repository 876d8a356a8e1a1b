/** What mutations that come by some protocol may ask for. */
export interface MutationLimits {
  /** Operations of a transaction, nested ones included. */
  readonly txnOperationsMax: number;
  readonly leaseTtlMaxMs: number;
}
