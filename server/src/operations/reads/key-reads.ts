import { bounds } from "../../bounds.ts";
import { type Failure, readCancelled } from "../../node/failure.ts";
import type { Node } from "../../node/node.ts";
import { type Range, type RangeResult, resultBytes, type Steps } from "../../state-machine/index.ts";
import type { Problem } from "../errors.ts";
import type { InFlightOperation } from "../in-flight-operation.ts";
import type { RequestLog } from "../observers/request-log.ts";
import { readBoundedInSteps } from "./bounded-read.ts";
import { valueDeferrer } from "./deferred-values.ts";
import { ListCache } from "./list-cache.ts";
import type { ReadPace } from "./read-pace.ts";
import { pagedBytes, readInSteps } from "./reserved-steps.ts";
import { readUnpagedInSteps, type Selection } from "./unpaged-read.ts";
import { endWithinMemory } from "./within-memory.ts";

/**
 * The consistency level of a read. `linearizable` sees every previously acknowledged write. A number reads
 * this node's local state once it has reached that revision; 0 does not wait.
 */
export type Freshness = "linearizable" | number;

/** Dependencies of {@link KeyReads}. */
export interface KeyReadsParts {
  readonly node: Pick<Node, "machine" | "read" | "readAt" | "afterApply" | "heldHistory">;
  readonly pace: ReadPace;
  readonly requestLog: RequestLog | undefined;
  /** Milliseconds that a read waits for this node to reach a revision. */
  readonly minRevisionWaitMs: number;
}

/** The options of a list that is read completely, whatever its size. */
export interface UnpagedList {
  readonly selection?: Selection | undefined;
  /** Whether the caller uses each value only while it encodes it, as a step of a paced read. */
  readonly streamsValues?: boolean;
}

/** Reads keys for clients. */
export class KeyReads {
  readonly #parts: KeyReadsParts;
  readonly #cache = new ListCache();
  readonly #deferValues = valueDeferrer(
    () => this.#parts.node.machine,
    (revision) => this.#parts.node.heldHistory.holdForPaging(revision, performance.now()),
  );

  constructor(parts: KeyReadsParts) {
    this.#parts = parts;
  }

  get(operation: InFlightOperation<RangeResult>, range: Range, freshness: Freshness): void {
    const { client } = operation.origin;
    const { node, pace } = this.#parts;
    const get = (): void => {
      const { machine } = node;
      const denial = client.recheck?.() ?? machine.auth.check(client.user, range);
      end(denial ?? withHint(machine.read(range), freshness));
    };
    const read = (): void => this.#afterApply(end, get);
    const end = endWithinMemory<RangeResult>(pace, client, resultBytes, read, (found) =>
      operation.end(found),
    );
    const readUnlessGone = (): void => (client.isGone ? end(readCancelled) : read());
    this.#whenReadable(operation, freshness, () => {
      if (node.machine.mayReadStorage(range)) pace.run(read, end, client);
      else if (client.whenWritable === undefined) readUnlessGone();
      else client.whenWritable(readUnlessGone);
    });
  }

  /**
   * Reads a list incrementally. Returns as much as fits in one response, or everything if `unpaged` is set.
   */
  list(
    operation: InFlightOperation<RangeResult>,
    range: Range,
    freshness: Freshness,
    unpaged?: UnpagedList,
  ): void {
    const bytesMax = unpaged === undefined ? bounds.responseBytesMax : bounds.unpagedResponseBytesMax;
    const isCacheable = unpaged?.selection === undefined;
    const defer = unpaged?.streamsValues === true ? this.#deferValues : undefined;
    const { node, pace } = this.#parts;
    const { client } = operation.origin;
    const read = (): void => this.#afterApply(end, list);
    const bytesOf = (found: RangeResult): number => pagedBytes(client, bytesMax, found);
    const end = endWithinMemory(pace, client, bytesOf, read, (found) => operation.end(found));
    const list = (): void => {
      const denial = client.recheck?.() ?? node.machine.auth.check(client.user, range);
      if (denial !== undefined) {
        end(denial);
        return;
      }
      const cached = isCacheable ? this.#cache.find(node.machine, range, bytesMax) : undefined;
      if (cached !== undefined) {
        end(cached);
        return;
      }
      const done = (outcome: RangeResult | Problem): void => {
        // A client that lists as of a revision, and gets only part of the list, will ask for the rest as of
        // the same revision.
        const hasRest = outcome.kind === "range" && outcome.more && range.revision !== 0;
        if (hasRest) node.heldHistory.holdForPaging(range.revision, performance.now());
        if (outcome.kind === "range" && isCacheable) this.#cache.keep(node.machine, range, bytesMax, outcome);
        end(withHint(outcome, freshness));
      };
      const begin = (bytes: number): Steps<RangeResult | Problem> =>
        unpaged === undefined
          ? readBoundedInSteps(() => node.machine, range, bytes)
          : readUnpagedInSteps(() => node.machine, range, bytes, { selection: unpaged.selection, defer });
      readInSteps<RangeResult>(pace, { client, bytesMax, canGrow: true, begin, done });
    };
    this.#whenReadable(operation, freshness, () => pace.run(read, end, client));
  }

  #whenReadable(operation: InFlightOperation<RangeResult>, freshness: Freshness, read: () => void): void {
    const { node, minRevisionWaitMs } = this.#parts;
    const onReadable = (failure?: Failure): void => {
      if (failure === undefined) read();
      else operation.end(failure);
    };
    if (freshness === "linearizable") node.read(onReadable);
    else node.readAt(freshness, minRevisionWaitMs, onReadable);
  }

  /** Waits again for any partly applied entry, since the read may have been queued. */
  #afterApply(reject: (failure: Failure) => void, read: () => void): void {
    const { node, requestLog } = this.#parts;
    node.afterApply((failure) => {
      if (failure !== undefined) reject(failure);
      else if (requestLog === undefined) read();
      else requestLog.timeRead(read);
    });
  }
}

/**
 * In a serializable read, a revision that appears to be in the future may already have been acknowledged by
 * another node.
 */
function withHint(outcome: RangeResult | Problem, freshness: Freshness): RangeResult | Problem {
  if (freshness === "linearizable" || outcome.kind !== "error" || outcome.code !== "FUTURE_REVISION")
    return outcome;
  return {
    ...outcome,
    message: `${outcome.message} at this node: to wait for it, also pass it as the minimum revision`,
  };
}
