import type { Writable } from "node:stream";
import type { Caller } from "../../operations/auth/callers.ts";
import { cancelled, errorOf, problemOf } from "../../operations/errors.ts";
import type { NodeInfo } from "../../operations/node-info.ts";
import type { Client } from "../../operations/origin.ts";
import { runPaced } from "../../operations/reads/paced-steps.ts";
import type { ReadPace } from "../../operations/reads/read-pace.ts";
import { EtcdError, etcdError, etcdErrorOf } from "./errors.ts";
import type { FirstRevision } from "./first-revision.ts";
import type { LongResponse } from "./responses/long-response.ts";
import { encodeResponse, type Form, measureResponse } from "./responses/long-writing.ts";

/** Repeats an attempt while a leader is being elected. */
interface LeaderWait {
  retryOnLeaderLoss(client: Pick<Client, "isGone">, attempt: () => Promise<Caller>): Promise<Caller>;
}

/** Checks the preconditions of a call, for both gRPC and the gateway. */
export class Serving {
  readonly #node: Pick<NodeInfo, "leader">;
  readonly #firstRevision: FirstRevision;
  readonly #pace: Pick<ReadPace, "runLater">;
  readonly #leaderLoss: LeaderWait;

  constructor(
    node: Pick<NodeInfo, "leader">,
    firstRevision: FirstRevision,
    pace: Pick<ReadPace, "runLater">,
    leaderLoss: LeaderWait,
  ) {
    this.#leaderLoss = leaderLoss;
    this.#node = node;
    this.#firstRevision = firstRevision;
    this.#pace = pace;
  }

  /** Admits a call. A node that lags needs a leader for that, so the call waits for an election as in etcd. */
  admit(needsLeader: boolean, isGone: () => boolean, attempt: () => Promise<Caller>): Promise<Caller> {
    if (needsLeader && this.#node.leader === 0) return attempt();
    const client = {
      get isGone() {
        return isGone();
      },
    };
    return this.#leaderLoss.retryOnLeaderLoss(client, attempt);
  }

  /**
   * Calls `serve` once the store has its first revision. With `needsLeader`, fails if the node has no leader.
   * @throws EtcdError
   */
  async begin<Reply>(needsLeader: boolean, serve: () => Reply | Promise<Reply>): Promise<Reply> {
    if (needsLeader && this.#node.leader === 0) throw etcdError("noLeader");
    try {
      if (!this.#firstRevision.hasBegun) await this.#firstRevision.begin();
      return await serve();
    } catch (thrown) {
      throw toEtcdError(thrown);
    }
  }

  /** Encodes a long response, yielding to the event loop between slices. */
  async encode(response: LongResponse, form: Form, client: Client): Promise<Buffer> {
    return await runPaced(encodeResponse(response, form), this.#pace, client);
  }

  /** The length of a long response in bytes. */
  async measure(response: LongResponse, form: Form, client: Client): Promise<number> {
    return await runPaced(measureResponse(response, form), this.#pace, client);
  }

  /**
   * Writes a long response to `output`. Each slice is encoded when the one before has been sent.
   * @throws RequestError when the node stops, or the client is gone, before the end.
   */
  async send(response: LongResponse, form: Form, client: Client, output: Writable): Promise<void> {
    const steps = form(response, (piece) => output.write(piece));
    // Each step runs as a read, because it may load values.
    const step = (): Promise<boolean> =>
      new Promise((resolve, reject) => {
        const next = (): void => {
          try {
            resolve(steps.next().done === true);
          } catch (thrown) {
            reject(thrown);
          }
        };
        this.#pace.runLater(next, (failure) => reject(errorOf(failure)), client);
      });
    while (!(await step())) {
      await drained(output);
      if (client.isGone || output.destroyed) throw cancelled();
    }
  }
}

/** Resolves when the stream has drained or closed. */
function drained(output: Writable): Promise<void> {
  if (!output.writableNeedDrain || output.destroyed) return Promise.resolve();
  return new Promise((resolve) => {
    const proceed = (): void => {
      output.off("drain", proceed).off("close", proceed);
      resolve();
    };
    output.on("drain", proceed).on("close", proceed);
  });
}

/** Converts any thrown value to an etcd error. */
export function toEtcdError(thrown: unknown): EtcdError {
  return thrown instanceof EtcdError ? thrown : etcdErrorOf(problemOf(thrown));
}
