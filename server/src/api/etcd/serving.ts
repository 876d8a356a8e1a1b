import { problemOf } from "../../operations/errors.js";
import type { NodeInfo } from "../../operations/node-info.js";
import type { Client } from "../../operations/origin.js";
import { inTurns } from "../../operations/reads/paced-steps.js";
import type { ReadPace } from "../../operations/reads/read-pace.js";
import type { LongAnswer } from "./answers/long-answer.js";
import { type Form, writing } from "./answers/long-writing.js";
import { EtcdError, etcdError, etcdErrorOf } from "./errors.js";
import type { FirstRevision } from "./first-revision.js";

/** What must hold before a call is served, whatever protocol it comes by. */
export class Serving {
  readonly #node: Pick<NodeInfo, "leader">;
  readonly #firstRevision: FirstRevision;
  readonly #pace: Pick<ReadPace, "makeLater">;

  constructor(
    node: Pick<NodeInfo, "leader">,
    firstRevision: FirstRevision,
    pace: Pick<ReadPace, "makeLater">,
  ) {
    this.#node = node;
    this.#firstRevision = firstRevision;
    this.#pace = pace;
  }

  /**
   * Calls `serve` once the store has begun. With `needsLeader`, the client wants no answer from a node that
   * knows no leader.
   * @throws EtcdError
   */
  async begin<Answer>(needsLeader: boolean, serve: () => Answer | Promise<Answer>): Promise<Answer> {
    if (needsLeader && this.#node.leader === 0) throw etcdError("noLeader");
    try {
      if (!this.#firstRevision.hasBegun) await this.#firstRevision.begin();
      return await serve();
    } catch (thrown) {
      throw toEtcdError(thrown);
    }
  }

  /** The bytes of a long answer, made while other work has its turns. */
  async written(answer: LongAnswer, form: Form, client: Client): Promise<Buffer> {
    return await inTurns(writing(answer, form), this.#pace, client);
  }
}

/** Whatever was thrown, as etcd's clients are told. */
export function toEtcdError(thrown: unknown): EtcdError {
  return thrown instanceof EtcdError ? thrown : etcdErrorOf(problemOf(thrown));
}
