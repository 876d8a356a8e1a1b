import {
  type MutationId,
  type MutationOutcome,
  type MutationResult,
  OutcomeUnknown,
  QuorateError,
} from "#sdk";
import type { Answer, Call, ClientEvent } from "../observation.ts";
import { currentWorld } from "../world/world.ts";

/** Counters for ids that are unique in a run. */
export interface RunIds {
  operation: number;
  watch: number;
  attempt: number;
  value: number;
}

/** Reports the events of one client to the observer. */
export class Recorder {
  readonly client: string;
  readonly #ids: RunIds;
  readonly #tell: (event: ClientEvent) => void;
  /** The highest revision that the client has seen. */
  revisionSeen = 0;
  /** Number of operations waiting for a response. */
  pending = 0;
  /** Queries the outcome of a mutation. Undefined until a session exists. */
  outcome: ((mutation: MutationId) => Promise<MutationOutcome>) | undefined;

  constructor(client: string, ids: RunIds, tell: (event: ClientEvent) => void) {
    this.client = client;
    this.#ids = ids;
    this.#tell = tell;
  }

  get trueMs(): number {
    return currentWorld().nowMs;
  }

  /** Returns a value that is unique within the run. */
  freshValue(): string {
    return `v${++this.#ids.value}`;
  }

  nextWatch(): number {
    return ++this.#ids.watch;
  }

  nextAttempt(): number {
    return ++this.#ids.attempt;
  }

  tell<Kind extends ClientEvent["kind"]>(
    event: Omit<Extract<ClientEvent, { kind: Kind }>, "client" | "trueMs"> & { kind: Kind },
  ): void {
    this.#tell({ ...event, client: this.client, trueMs: this.trueMs } as unknown as ClientEvent);
  }

  /**
   * Reports the failure of a call other than a key-value operation. Rethrows anything but a Quorate error.
   */
  failed(what: string, error: unknown): void {
    if (!(error instanceof QuorateError)) throw error;
    this.tell({ kind: "callFailed", what, code: error.code });
  }

  /**
   * Queries the outcome of a mutation after OutcomeUnknown. If it was not applied, the operation is recorded
   * as failed, so that the checkers report it if it takes effect later. Resolves with undefined if the
   * outcome is still unknown.
   */
  async #outcomeOf(call: Call, error: QuorateError): Promise<Settled | undefined> {
    const mutation = error instanceof OutcomeUnknown ? error.mutation : undefined;
    if (mutation === undefined || this.outcome === undefined) return undefined;
    try {
      const outcome = await this.outcome(mutation);
      if (outcome.kind === "not-applied") return { kind: "failed", code: error.code };
      return outcome.kind === "applied" ? returned(call, outcome.result) : undefined;
    } catch (asking) {
      this.failed("outcome", asking);
      return undefined;
    }
  }

  /**
   * Makes a call and records its outcome. Resolves with the response, or undefined if it failed or its
   * outcome is unknown.
   */
  async call(call: Call, make: () => Promise<Answer>): Promise<Answer | undefined> {
    const operation = ++this.#ids.operation;
    this.pending++;
    this.tell({ kind: "invoked", operation, call });
    try {
      const answer = await make();
      this.tell({ kind: "returned", operation, answer });
      this.revisionSeen = Math.max(this.revisionSeen, revisionIn(answer));
      return answer;
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      const { code } = error;
      const settled: Settled | undefined =
        error.outcome === "did-not-happen" ? { kind: "failed", code } : await this.#outcomeOf(call, error);
      this.tell({ ...(settled ?? { kind: "unknown", code }), operation });
      return undefined;
    } finally {
      this.pending--;
    }
  }
}

/** The final outcome of an operation. */
type Settled =
  { readonly kind: "failed"; readonly code: string } | { readonly kind: "returned"; readonly answer: Answer };

function revisionIn(answer: Answer): number {
  if (answer.f === "get") return answer.revision ?? answer.entry?.modRevision ?? 0;
  return answer.revision;
}

/** The response that a call would have returned; undefined if the result is not enough to reconstruct it. */
function returned({ f }: Call, result: MutationResult): Settled | undefined {
  const { kind } = result;
  if (kind === "put" && f === "put") {
    return { kind: "returned", answer: { f, revision: result.revision, previous: undefined } };
  }
  if (kind === "delete" && f === "delete") {
    return { kind: "returned", answer: { f, revision: result.revision, deleted: result.deleted } };
  }
  return undefined;
}
