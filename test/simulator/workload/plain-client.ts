import { connect, QuorateError } from "#sdk";

/** Milliseconds within which the client discovers the members, which it requests with its first call. */
const LEARNED_MS = 2_000;
/**
 * Milliseconds within which another member serves the client. Half is spent waiting for the unreachable one.
 */
export const PLAIN_CALL_MAX_MS = 10_000;

/**
 * LIVE, for clients without a session: a client that is given a single member of a healed cluster, and is
 * served by it, fails over to the others when that member becomes unreachable. It can discover them only from
 * the responses to its own calls.
 */
export class PlainClient {
  /** Describes the work that has not completed yet. Undefined once all of it has. */
  missing: string | undefined = "it has not begun";

  async run(endpoint: string, cutOff: () => void): Promise<void> {
    const quorate = await connect([endpoint], { session: false, requestTimeoutMs: PLAIN_CALL_MAX_MS });
    try {
      this.missing = `${endpoint} does not serve a client without a session`;
      await quorate.get("/r/a");
      await new Promise((resolve) => setTimeout(resolve, LEARNED_MS));
      cutOff();
      this.missing = `no other member than ${endpoint} serves a client without a session`;
      await quorate.get("/r/a");
      this.missing = undefined;
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      this.missing = `${this.missing}: ${error.code} ${error.message}`;
    } finally {
      await quorate.close();
    }
  }
}
