/**
 * One operation of a history on one object, as a checker sees it: what was called, what came back, and when.
 * Times are positions in one total order of events (for a file, line numbers): only their order matters.
 */
export interface Operation<Call> {
  /** Position of the operation in the history's list of operations. */
  readonly id: number;
  /** The call, with its result if the outcome is known. */
  readonly call: Call;
  /** When it was invoked. */
  readonly invokedAt: number;
  /**
   * When it completed; undefined when the outcome is unknown: it may take effect at any later time, or never.
   */
  readonly completedAt: number | undefined;
  /** For an unknown outcome: when the caller gave up. It guides the search, and does not affect the verdict. */
  readonly abandonedAt?: number | undefined;
}

/** Returned by {@link Machine.step} when the operation's result is impossible in that state. */
export const ILLEGAL = -1;

/**
 * A model prepared for the operations of one partition. States and operations are small integers, so that a
 * search compares and stores nothing else. Operation `op` is the position in the list given to `compile`.
 */
export interface Machine {
  /** The state before any operation. */
  readonly initial: number;
  /**
   * A single state that stands for all values that were never observed, since the partition's operations
   * cannot distinguish them. {@link ILLEGAL} if the model has no such state.
   */
  readonly unobserved: number;
  /** Absent if different states are known to behave differently. */
  readonly groups?: StateGroups | undefined;
  /** The state after `op`, or {@link ILLEGAL}. */
  step(state: number, op: number): number;
  /**
   * Whether `op` never changes the object. If a state stands for several possible ones, `op` may still rule
   * some of them out.
   */
  readOnly(op: number): boolean;
  /**
   * Returns the operation's equivalence class. Two operations are in the same class if they have the same
   * effect in every state.
   */
  classOf(op: number): number;
  /**
   * Memory used by the states reached so far, in 32-bit words. It counts towards the search's memory limit.
   */
  memoryWords(): number;
}

/**
 * Groups of states that presumably behave alike. A search continues from only one state of a group. The orders
 * that it finds are real, but its failure counts only after the groups have been tested.
 */
export interface StateGroups {
  /** The group of a state. */
  of(state: number): number;
  /** Continues the test for up to `steps` of work. After `dissolved`, each state is a group of its own. */
  test(steps: number): "open" | "held" | "dissolved";
}

/**
 * Splits an object into independent parts, such as the elements of a set. Removing a part from all calls must
 * keep a legal history legal.
 */
export interface Parts<Call> {
  /** Returns the parts of the object, such as set elements, that a call refers to. */
  of(call: Call): readonly string[];
  /** Removes the given parts from a call. Returns undefined if none remain. */
  without(call: Call, parts: ReadonlySet<string>): Call | undefined;
  /** Returns a few parts that probably suffice to show why these operations are illegal. */
  suspects?(operations: readonly Operation<Call>[]): readonly string[];
  /** Returns the parts whose own history is plainly illegal. */
  wrong?(operations: readonly Operation<Call>[]): readonly string[];
}

/** The sequential specification of one type of object. It has no mutable state. */
export interface Model<Call> {
  /** The name by which users select the model. */
  readonly name: string;
  /** The partition of a call: operations of different partitions never affect each other. */
  partition(call: Call): string;
  /**
   * Leaves out operations that cannot change the verdict of their partition; each model's comment explains
   * why. Every definite mutation stays.
   */
  prune(operations: readonly Operation<Call>[]): Operation<Call>[];
  /** Whether a call never changes the object. By default any call may. */
  readonly readsOnly?: ((call: Call) => boolean) | undefined;
  /** Absent for indivisible objects. */
  readonly parts?: Parts<Call> | undefined;
  /** Decides without a search whether a pruned partition is linearizable; undefined if a search is needed. */
  readonly decide?: ((operations: readonly Operation<Call>[]) => boolean | undefined) | undefined;
  /** Prepares the operations of one pruned partition. */
  compile(operations: readonly Operation<Call>[]): Machine;
  /** Formats a call for display, such as `write 3`. */
  describe(call: Call): string;
  /**
   * Describes the state after applying these calls in order to the initial state. Derived from the calls, not
   * from the machine, whose states merge values that no operation distinguishes.
   */
  describeStateAfter(calls: readonly Call[]): string;
  /** Explains why `call` is impossible after the calls `before`, such as `expected 1, got 2`. */
  readonly mismatch?: ((before: readonly Call[], call: Call) => string) | undefined;
  /**
   * Whether the result of a completed call depends on the state. A history without such a call proves
   * nothing. By default every result does.
   */
  readonly observes?: ((call: Call) => boolean) | undefined;
}
