/**
 * What a recipe sees of `../rebuilt-cluster/call-boundary.ts`. A recipe needs it only if it fails by itself,
 * and not because a call of the client has failed.
 */
export interface ErrorBoundary {
  /** Observes an error on its way to the application, and throws it. */
  rethrow(error: unknown): never;
}
