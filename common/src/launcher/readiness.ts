/** The outcome of one request to `/readyz`. */
export interface Readiness {
  readonly isReady: boolean;
  /** The node's response, or why there was none. Undefined if the request was aborted. */
  readonly report: string | undefined;
}

/** Asks the node at a local HTTP port whether it is ready. A node that does not respond is not ready. */
export async function probeReadiness(httpPort: number, signal?: AbortSignal): Promise<Readiness> {
  try {
    const response = await fetch(`http://127.0.0.1:${httpPort}/readyz`, { signal: signal ?? null });
    return { isReady: response.ok, report: await response.text() };
  } catch (error) {
    if (signal?.aborted === true) return { isReady: false, report: undefined };
    // fetch reports every network error as "fetch failed", with the reason as its cause.
    return { isReady: false, report: String(error instanceof Error ? (error.cause ?? error) : error) };
  }
}
