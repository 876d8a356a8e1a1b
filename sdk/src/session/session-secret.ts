import { createHash, randomBytes } from "node:crypto";

/** The secret that only a session's client knows. The session ID is useless without it. */
export interface SessionSecret {
  readonly value: string;
  /**
   * Authorizes only outcome queries for the session's mutations. It is included in the ID of each abandoned
   * mutation.
   */
  readonly proof: string;
}

export function freshSecret(): SessionSecret {
  const value = randomBytes(16).toString("hex");
  return { value, proof: createHash("sha256").update(value).digest("hex") };
}
