import type { Model, Operation } from "../models/model.ts";
import { CombinedSearch } from "./combined-search.ts";

/** Candidates to try per partition in the first round: few, but enough to refute an easy partition. */
export const ROUND_STEPS_MIN = 1_024;

/** The maximum number of candidates per round, so that a timeout is detected within milliseconds. */
export const ROUND_STEPS_MAX = 65_536;

/**
 * The total memory limit for all searches, in 32-bit words (512 MiB). If it is exceeded, the verdict is
 * unknown.
 */
export const CACHE_WORDS_MAX = 2 ** 27;

/**
 * How much the memory of a search may grow in one round, in 32-bit words (32 MiB): a few candidates can
 * create millions of states.
 */
const ROUND_WORDS_MAX = 2 ** 23;

/**
 * Maximum search steps spent on finding the longest valid order of a partition already known to be illegal.
 */
const EXPLANATION_STEPS_MAX = 2_000_000;

/** The step limit of {@link quickVerdict}. */
const QUICK_STEPS = { min: 50_000, perOperation: 200 } as const;

/** Resource limits for a check. */
export interface CheckOptions {
  /** Candidates to try per partition in total; unlimited by default. */
  readonly partitionStepsMax?: number;
  /** Polled between search steps. If it returns true, the check stops and reports its partial result. */
  readonly shouldStop?: () => boolean;
  /** Memory for all searches together, in 32-bit words; default {@link CACHE_WORDS_MAX}. */
  readonly cacheWordsMax?: number;
  /**
   * Called after each round of an undecided search. Returns true if memory is exhausted, even though
   * `cacheWordsMax` may not be reached.
   */
  readonly isMemoryFull?: () => boolean;
  /**
   * Called with the number of decided partitions and the total, whenever one is decided, and also with the
   * progress of a search after each round that leaves it undecided.
   */
  readonly progress?: (decided: number, partitions: number, search?: SearchProgress) => void;
}

/** How far the search of one partition has come. */
export interface SearchProgress {
  /** The key of the partition. */
  readonly partition: string;
  /** The number of its operations whose outcome is known. */
  readonly completed: number;
  /** How many of those the longest valid order so far includes. */
  readonly explained: number;
}

/** Why a partition is not linearizable. */
export interface Refutation<Call> {
  /** The key of the partition. */
  readonly partition: string;
  /** The partition's operations, except those that cannot affect the verdict. */
  readonly operations: readonly Operation<Call>[];
  /** The number of operations in the partition whose outcome is known. */
  readonly definiteOperations: number;
  /**
   * The longest partial linearization found, including indeterminate operations. One of those may appear
   * twice, if the partition is illegal even so and no other order was found to reach `blocked`.
   */
  readonly longestPrefix: readonly Operation<Call>[];
  /** The number of operations in `longestPrefix` that have a known outcome. */
  readonly definitePrefix: number;
  /** A description of the state after the longest order. */
  readonly state: string;
  /** An operation with a known outcome that cannot follow `longestPrefix`. */
  readonly blocked: Operation<Call> | undefined;
  /** Why `blocked` cannot follow, such as `expected 1, got 2`. */
  readonly mismatch?: string | undefined;
}

/** The result of a linearizability check. */
export type Verdict<Call> =
  | { readonly kind: "ok"; readonly partitions: number }
  | {
      readonly kind: "illegal";
      readonly refutation: Refutation<Call>;
      /** The other partitions that had not been decided yet. */
      readonly unchecked: readonly string[];
      /** How many partitions there are. */
      readonly partitions: number;
    }
  | {
      readonly kind: "unknown";
      readonly reason: string;
      /** The partitions left undecided. */
      readonly undecided: readonly string[];
      /** How many partitions there are. */
      readonly partitions: number;
    };

interface PartitionSearch<Call> {
  readonly partition: string;
  readonly operations: readonly Operation<Call>[];
  readonly search: Pick<CombinedSearch, "advance" | "memoryWords" | "longest" | "explained">;
  /** The number of operations whose outcome is known. */
  readonly completed: number;
  stepsLeft: number;
  /** Memory that the search holds between rounds, in 32-bit words. */
  words: number;
}

/**
 * Decides whether a history is linearizable: whether its operations, each taking effect at one moment between
 * its invocation and its completion, behave as the model says. Operations that did not happen must not be in
 * the list.
 *
 * Partitions are searched in rounds with growing budgets, so a hard one cannot hide an easily refuted one.
 */
export function checkLinearizability<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
  options: CheckOptions = {},
): Verdict<Call> {
  const stepsMax = options.partitionStepsMax ?? Number.POSITIVE_INFINITY;
  const cacheWordsMax = options.cacheWordsMax ?? CACHE_WORDS_MAX;
  const parts = partition(model, operations);
  const undecided = new Set(parts.keys());
  const unknown = (reason: string): Verdict<Call> => {
    return { kind: "unknown", reason, undecided: [...undecided], partitions: parts.size };
  };
  // Most partitions are decided in the first round, so each is prepared only when it is reached.
  let open: Iterable<PartitionSearch<Call>> = prepareSearches(model, parts, stepsMax);
  let words = 0;

  for (let budget = ROUND_STEPS_MIN; ; budget = Math.min(budget * 2, ROUND_STEPS_MAX)) {
    const stillOpen: PartitionSearch<Call>[] = [];
    for (const part of open) {
      if (options.shouldStop?.() === true) return unknown("the time limit was reached");
      const steps = Math.min(budget, part.stepsLeft);
      part.stepsLeft -= steps;
      const wordsMax = part.words + ROUND_WORDS_MAX;
      words -= part.words;
      part.words = 0;
      switch (part.search.advance(steps, wordsMax)) {
        case "linearizable":
          undecided.delete(part.partition);
          options.progress?.(parts.size - undecided.size, parts.size);
          break;
        case "illegal":
          undecided.delete(part.partition);
          return {
            kind: "illegal",
            refutation: refutation(model, part),
            unchecked: [...undecided],
            partitions: parts.size,
          };
        case "open":
          options.progress?.(parts.size - undecided.size, parts.size, {
            partition: part.partition,
            completed: part.completed,
            explained: part.search.explained,
          });
          if (part.stepsLeft === 0) break;
          part.words = part.search.memoryWords;
          words += part.words;
          stillOpen.push(part);
          if (options.isMemoryFull?.() === true) return unknown("the memory limit was reached");
          break;
      }
      if (words > cacheWordsMax) return unknown("the memory limit was reached");
    }
    if (stillOpen.length === 0) break;
    open = stillOpen;
  }
  return undecided.size > 0 ? unknown("the step limit was reached") : { kind: "ok", partitions: parts.size };
}

/** Decides one partition with a limited search, and without an explanation. */
export function quickVerdict<Call>(
  model: Model<Call>,
  all: readonly Operation<Call>[],
  { shouldStop, isMemoryFull, cacheWordsMax = CACHE_WORDS_MAX }: Omit<CheckOptions, "progress"> = {},
): Verdict<Call>["kind"] {
  const operations = model.prune(all);
  const isLegal = model.decide?.(operations);
  if (isLegal !== undefined) return isLegal ? "ok" : "illegal";
  const search = new CombinedSearch(model.compile(operations), operations);
  for (
    let left = Math.max(QUICK_STEPS.min, QUICK_STEPS.perOperation * all.length);
    left > 0;
    left -= ROUND_STEPS_MAX
  ) {
    const status = search.advance(Math.min(left, ROUND_STEPS_MAX), search.memoryWords + ROUND_WORDS_MAX);
    if (status !== "open") return status === "linearizable" ? "ok" : "illegal";
    if (search.memoryWords > cacheWordsMax || isMemoryFull?.() || shouldStop?.()) break;
  }
  return "unknown";
}

/** Groups operations by partition. */
export function partition<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
): Map<string, Operation<Call>[]> {
  return Map.groupBy(operations, ({ call }) => model.partition(call));
}

function* prepareSearches<Call>(
  model: Model<Call>,
  parts: ReadonlyMap<string, readonly Operation<Call>[]>,
  stepsLeft: number,
): Iterable<PartitionSearch<Call>> {
  for (const [partition, all] of parts) {
    const operations = model.prune(all);
    const search = (): CombinedSearch => new CombinedSearch(model.compile(operations), operations);
    const isLegal = model.decide?.(operations);
    yield {
      partition,
      operations,
      search: isLegal === undefined ? search() : decided(isLegal, search),
      completed: operations.reduce((sum, { completedAt }) => sum + Number(completedAt !== undefined), 0),
      stepsLeft,
      words: 0,
    };
  }
}

/**
 * Wraps a verdict that was reached without a search. If the longest valid order is requested, a bounded
 * search computes it.
 */
function decided(isLegal: boolean, start: () => CombinedSearch): PartitionSearch<unknown>["search"] {
  return {
    advance: (steps) => (steps === 0 ? "open" : isLegal ? "linearizable" : "illegal"),
    memoryWords: 0,
    explained: 0,
    get longest() {
      const search = start();
      return search.advance(EXPLANATION_STEPS_MAX, ROUND_WORDS_MAX) === "illegal"
        ? search.longest
        : undefined;
    },
  };
}

function refutation<Call>(
  model: Model<Call>,
  { partition, operations, search, completed }: PartitionSearch<Call>,
): Refutation<Call> {
  const { longest } = search;
  const longestPrefix = (longest?.order ?? []).flatMap((op) => operations[op] ?? []);
  const calls = longestPrefix.map(({ call }) => call);
  const blocked = longest === undefined ? undefined : operations[longest.blocked];
  return {
    partition,
    operations,
    definiteOperations: completed,
    longestPrefix,
    definitePrefix: longest?.definite ?? 0,
    state: model.describeStateAfter(calls),
    blocked,
    mismatch: blocked && model.mismatch?.(calls, blocked.call),
  };
}
