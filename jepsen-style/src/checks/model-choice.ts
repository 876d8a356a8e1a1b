import { decodeAppendCall } from "../history/append-history.ts";
import { canonical } from "../history/canonical.ts";
import { HistoryError } from "../history/history-error.ts";
import {
  balancesOf,
  decodeBankCall,
  decodeCounterCall,
  decodeCustomCall,
  decodeLockCall,
  decodeMultiRegisterCall,
  decodeMutexCall,
  decodeQueueCall,
  decodeSemaphoreCall,
} from "../history/object-history.ts";
import type { DecodeCall } from "../history/operations.ts";
import { decodeKnossosCall, decodeRegisterCall } from "../history/register-history.ts";
import type { Signature } from "../history/results.ts";
import { setDecoder } from "../history/set-history.ts";
import { appendModel } from "../models/append.ts";
import { bankModel } from "../models/bank.ts";
import { counterModel } from "../models/counter.ts";
import { customModel } from "../models/custom.ts";
import { isCustomModel, type NondeterministicModel } from "../models/custom-model.ts";
import { lockModel } from "../models/lock.ts";
import type { Model } from "../models/model.ts";
import { multiRegisterModelFrom } from "../models/multi-register.ts";
import { mutexModel } from "../models/mutex.ts";
import { permitsModel } from "../models/permits.ts";
import { queueModel } from "../models/queue.ts";
import { REGISTER_INITIAL, registerModelFrom } from "../models/register.ts";
import { semaphoreModel } from "../models/semaphore.ts";
import { setModel } from "../models/set.ts";
import type { Isolation } from "../transactions/isolation.ts";
import { InputError } from "./input-error.ts";
import { isModelName, MODELS, type ModelName } from "./model-names.ts";

/** The user's choice of model, with its options. */
export interface ModelChoice {
  readonly name: ModelName;
  /** The initial value of every object, as JSON. The defaults are listed in {@link MODELS}. */
  readonly initial?: unknown;
  /** For transactions: the isolation level that the history must satisfy; default `strict-serializable`. */
  readonly isolation?: Isolation;
  /** For transactions: false is the same as the isolation level `serializable`. */
  readonly realtime?: boolean;
  /** For the name `custom`: the path of the module that exports the model. */
  readonly module?: string;
}

/** Validates a name, a choice or a custom model that a program has given. Throws {@link InputError}. */
export function choiceOf(model: string | ModelChoice | NondeterministicModel): ModelChoice {
  if (isCustomModel(model)) return { name: "custom" };
  const choice = typeof model === "string" ? { name: model } : { ...model };
  const { name } = choice;
  if (isModelName(name)) return { ...choice, name };
  const found = typeof name === "string" ? `; found "${name}"` : "";
  throw new InputError(
    `expected a model with init and step, or one of ${Object.keys(MODELS).join(", ")}${found}`,
  );
}

/** Returns what function `f` of a model takes and returns. */
export function signatureOf(name: ModelName, f: string): Signature {
  if (name === "custom") return "custom";
  const hasTokens = name === "lock" || name === "permits";
  switch (f) {
    case "read":
    case "get":
    case "dequeue":
      return "query";
    case "txn":
      return "value";
    case "delete":
      return "reset";
    case "cas":
      return "comparison";
    case "transfer":
    case "confirm":
      return "condition";
    case "write":
      return hasTokens ? "condition" : "command";
    case "acquire":
      return hasTokens ? "grant" : "attempt";
    case "release":
      return hasTokens ? "command" : "attempt";
    default:
      return "command";
  }
}

/** The name of a model that is checked for linearizability. */
export type ObjectModelName = Exclude<ModelName, "list-append">;

/**
 * Calls `use` with the model and the decoder of its calls. Throws {@link InputError} when the model cannot
 * start with the initial value, or needs one.
 */
export function withModel<Result>(
  {
    name,
    initial,
    custom,
  }: Pick<ModelChoice, "initial"> & {
    readonly name: ObjectModelName;
    readonly custom?: NondeterministicModel | undefined;
  },
  use: <Call>(model: Model<Call>, decode: DecodeCall<Call>) => Result,
): Result {
  const rejectInitial = (): void => {
    if (initial !== undefined)
      throw new InputError(`--initial: the initial state of a ${name} cannot be set`);
  };
  switch (name) {
    case "register":
    case "cas-register": {
      const first = initial === undefined ? REGISTER_INITIAL : canonical(initial);
      // If registers start as null, a read of null is meaningful: it can reveal a lost write.
      const ignoresNullReads = name === "cas-register" && first !== REGISTER_INITIAL;
      return use(
        registerModelFrom(first, ignoresNullReads),
        ignoresNullReads ? decodeKnossosCall : decodeRegisterCall,
      );
    }
    case "custom":
      if (initial !== undefined)
        throw new InputError("--initial: a custom model gets its first state from init");
      if (custom === undefined) throw new InputError("a custom model needs the path of its module");
      return use(customModel(custom), decodeCustomCall);
    case "append":
      rejectInitial();
      return use(appendModel, decodeAppendCall);
    case "counter":
      return use(counterModel(integerInitial(initial ?? 0, "a whole number")), decodeCounterCall);
    case "set":
      rejectInitial();
      return use(setModel, setDecoder());
    case "queue":
      rejectInitial();
      return use(queueModel, decodeQueueCall);
    case "mutex":
      rejectInitial();
      return use(mutexModel, decodeMutexCall);
    case "lock":
      rejectInitial();
      return use(lockModel, decodeLockCall);
    case "permits":
      return use(permitsModel(integerInitial(initial, "the number of permits", 1)), decodeLockCall);
    case "semaphore":
      return use(semaphoreModel(integerInitial(initial, "the number of permits", 1)), decodeSemaphoreCall);
    case "bank":
      return use(bankModel(initialBalances(initial)), decodeBankCall);
    case "multi-register":
      return use(multiRegisterModelFrom(initialRegisters(initial)), decodeMultiRegisterCall);
  }
}

function integerInitial(initial: unknown, what: string, min = Number.MIN_SAFE_INTEGER): number {
  if (typeof initial === "number" && Number.isSafeInteger(initial) && initial >= min) return initial;
  throw new InputError(`--initial: expected ${what}, found ${JSON.stringify(initial) ?? "nothing"}`);
}

function initialRegisters(initial: unknown = {}): ReadonlyMap<string, string> {
  if (typeof initial === "object" && initial !== null && !Array.isArray(initial)) {
    return new Map(
      Object.entries(initial).flatMap(([register, value]) =>
        // A history may name the register as a JSON string, an EDN keyword or a number.
        [canonical(register), canonical(`:${register}`), register].map(
          (name) => [name, canonical(value)] as const,
        ),
      ),
    );
  }
  throw new InputError(
    `--initial: expected the initial values, such as {"x": 0, "y": 0}, found ${JSON.stringify(initial)}`,
  );
}

function initialBalances(initial: unknown): ReturnType<typeof balancesOf> {
  try {
    return balancesOf(initial, 0);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw new InputError(
      `--initial: expected the initial balances, such as {"a": 100, "b": 0}, found ${JSON.stringify(initial) ?? "nothing"}`,
    );
  }
}
