import { createHash, randomBytes } from "node:crypto";
import type { HistoryBinding } from "../endpoints/history-binding.ts";
import type { MutationId } from "../errors/quorate-error.ts";
import type { ClientInfo } from "../options/client-info.ts";
import type { Hello } from "./session-stream.ts";

/** Identifies a session to the servers, and its mutations in outcome queries. */
export class SessionIdentity {
  /** The session ID, or 0 until a server has created the session. */
  id = 0;
  readonly #history: HistoryBinding;
  readonly #ttlMs: number;
  readonly #client: ClientInfo | undefined;
  readonly #secret = randomBytes(16).toString("hex");
  /** Authorizes only outcome queries. It is included in the ID of each abandoned mutation. */
  readonly #proof = createHash("sha256").update(this.#secret).digest("hex");

  /** `history` holds the history ID that the client expects. */
  constructor(history: HistoryBinding, ttlMs: number, client: ClientInfo | undefined) {
    this.#client = client;
    this.#history = history;
    this.#ttlMs = ttlMs;
  }

  /** The session secret, which proves that this client owns the session. The ID is useless without it. */
  get secret(): string {
    return this.#secret;
  }

  /** The first message of each of the session's streams. */
  get hello(): Hello {
    const { id, secret } = this;
    const { seenRevision } = this.#history;
    const client = id === 0 ? this.#client : undefined;
    return { sessionId: id, ttlMs: this.#ttlMs, historyId: this.#history.id, seenRevision, secret, client };
  }

  mutationId(sequence: number): MutationId {
    const { id: history } = this.#history;
    return { sessionId: this.id, sequence, proof: this.#proof, ...(history === "" ? {} : { history }) };
  }

  /** Whether a mutation belongs to the session. */
  isOwn({ sessionId, history }: MutationId): boolean {
    return sessionId === this.id && (history === undefined || history === this.#history.id);
  }
}
