/** Thrown when a process exits for a reason other than an injected fault. */
export class Unexpected extends Error {
  override readonly name = "Unexpected";
  /**
   * ASSERT if the server's own invariant check failed. LIVE if a voter exited on data that it cannot read.
   */
  readonly kind: "ASSERT" | "LIVE" | "UNEXPECTED";

  constructor(host: string, cause: unknown) {
    super(`${host} ended: ${cause instanceof Error ? (cause.stack ?? cause.message) : String(cause)}`, {
      cause,
    });
    this.kind = kindOf(cause);
  }
}

function kindOf(cause: unknown): Unexpected["kind"] {
  if (cause instanceof Error && cause.message.startsWith("state machine invariant broken")) return "ASSERT";
  switch (cause instanceof Error ? cause.name : undefined) {
    case "InvariantViolation":
      return "ASSERT";
    case "UnknownFormat":
      return "LIVE";
    default:
      return "UNEXPECTED";
  }
}
