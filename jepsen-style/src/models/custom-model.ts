/** An operation, as a custom model sees it. */
export interface ModelOperation<Input = unknown> {
  /** The function that was called. */
  readonly f: string;
  /** Its argument; null for none. */
  readonly input: Input;
  /** The result: null if the operation returned nothing, or undefined if its outcome is unknown. */
  readonly output: unknown;
}

/** The next state, and the output that the operation must have had. Without `output`, any is accepted. */
export interface Transition<State> {
  readonly state: State;
  readonly output?: unknown;
}

/**
 * What `step` can return: a transition, or an array of all possible ones. Undefined, an empty array and
 * `{ reason }` mean that the operation is impossible; the reason appears in the counterexample.
 */
export type StepResult<State> =
  Transition<State> | readonly Transition<State>[] | { readonly reason: string } | undefined;

/** The sequential behaviour of one object. Each key of a history is a separate object. */
export interface CustomModel<State = unknown, Input = unknown, Result = Transition<State> | undefined> {
  /** Returns the first state: any value that `structuredClone` can copy. */
  init(): State;
  /**
   * Returns the next state, and the output that the operation must have had; without `output`, any is
   * accepted. Returns undefined if the operation is impossible in this state. `state` is a copy, and may be
   * modified. A Set or Map in the output matches its entries in any order.
   */
  step(state: State, operation: ModelOperation<Input>): Result;
  /** The functions that never change the state. Listing them gives faster checks and shorter reports. */
  readonly readOnly?: readonly string[];
  /**
   * Promises that no result depends on the order of the entries in a Set, Map or object of the state, although
   * `step` iterates over them. A violation is then found much sooner.
   */
  readonly unordered?: boolean;
}

/** A custom model whose `step` can return any {@link StepResult}, such as several next states. */
export type NondeterministicModel<State = unknown, Input = unknown> = CustomModel<
  State,
  Input,
  StepResult<State>
>;

export function isCustomModel(value: unknown): value is NondeterministicModel {
  return ["init", "step"].every((name) => typeof Reflect.get(Object(value), name) === "function");
}
