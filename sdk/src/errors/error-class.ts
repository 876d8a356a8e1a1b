import type { errorDefinitions } from "#proto";

/** The stable code of a {@link QuorateError}. */
export type QuorateErrorCode = keyof typeof errorDefinitions;

/** Whether a failed mutation can have been applied. */
export type Outcome = "did-not-happen" | "unknown";

/** Maps an error code to its class name: `LEASES_EXCEEDED` becomes `LeasesExceeded`. */
export type ErrorName<Code extends string> = Code extends `${infer Word}_${infer Rest}`
  ? `${Capitalize<Lowercase<Word>>}${ErrorName<Rest>}`
  : Capitalize<Lowercase<Code>>;

/** The base class of the SDK's errors. `outcome` says whether the call may have had an effect. */
export class QuorateError extends Error {
  override readonly name: string = "QuorateError";
  /** A stable error code for programmatic handling. */
  readonly code: QuorateErrorCode;
  /**
   * `unknown` for an OUTCOME_UNKNOWN error and the error in its `cause`, and for every error of a call that
   * has started the caller's work, such as `withLock`.
   */
  readonly outcome: Outcome;

  constructor(code: QuorateErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.outcome = code === "OUTCOME_UNKNOWN" ? "unknown" : "did-not-happen";
  }
}

/**
 * Copies an error of the SDK, with its outcome set to unknown. The original may be shared with other calls
 * that certainly had no effect. An instance of any other subclass is changed in place, because a copy would
 * lack its private fields.
 */
export function withUnknownOutcome(cause: unknown): unknown {
  if (!(cause instanceof QuorateError) || cause.outcome === "unknown") return cause;
  const isStandard = Object.hasOwn(Object.getPrototypeOf(Object.getPrototypeOf(cause)), brandOf(cause.code));
  if (!isStandard && Reflect.set(cause, "outcome", "unknown")) return cause;
  const { stack } = cause;
  // Start from a native error, which loggers and `structuredClone` recognize.
  const copy: unknown = Object.setPrototypeOf(new Error(), Object.getPrototypeOf(cause));
  return Object.defineProperties(copy, {
    ...Object.getOwnPropertyDescriptors(cause),
    // Read the stack from the original: some Node.js versions expose it only on objects constructed as
    // errors.
    stack: { value: stack, writable: true, configurable: true },
    outcome: { value: "unknown" satisfies Outcome, enumerable: true, writable: true, configurable: true },
  });
}

/**
 * The application has lost a lock, a leadership, a registration, or its session with everything attached to
 * it. Another client may now be doing the same work. `Fenced` and `SessionExpired` extend this class.
 */
export class OwnershipLost extends QuorateError {}

/**
 * Makes `instanceof` accept the objects of another copy of the SDK, such as a dependency's own. `name`
 * identifies `Class` in every copy. `isOwn` tells the SDK's class from an application's subclass, which
 * inherits the check but must match only its own instances.
 */
export function matchAcrossCopies(
  Class: { readonly prototype: object },
  name: string,
  isOwn = (candidate: object): boolean => candidate === Class,
): void {
  const brand = brandOf(name);
  Object.defineProperty(Class.prototype, brand, { value: true });
  Object.defineProperty(Class, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      if (Function.prototype[Symbol.hasInstance].call(this, value)) return true;
      return isOwn(this) && typeof value === "object" && value !== null && brand in value;
    },
  });
}

function brandOf(name: string): symbol {
  return Symbol.for(`quorate.error.${name}`);
}

matchAcrossCopies(QuorateError, "QuorateError");
matchAcrossCopies(OwnershipLost, "OwnershipLost");

/** A {@link QuorateError} with a specific code. */
export type ErrorOfCode<Code extends QuorateErrorCode> = QuorateError & {
  readonly code: Code;
  readonly name: ErrorName<Code>;
};

/** The error class for a specific code. */
export type ErrorClass<Code extends QuorateErrorCode> = new (
  message: string,
  options?: ErrorOptions,
) => ErrorOfCode<Code>;

/** Returns the class name for an error code. */
export function errorName<Code extends QuorateErrorCode>(code: Code): ErrorName<Code>;
export function errorName(code: QuorateErrorCode): string {
  return code.toLowerCase().replace(/(?:^|_)([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

/**
 * Creates the base class for the error with the given code. `Parent` is a superclass shared with related
 * errors.
 */
export function errorClass<Code extends QuorateErrorCode>(
  code: Code,
  Parent: typeof QuorateError = QuorateError,
): ErrorClass<Code> {
  const name = errorName(code);
  const Base = class extends Parent {
    override readonly name = name;
    declare readonly code: Code;

    constructor(message: string, options?: ErrorOptions) {
      super(code, message, options);
    }
  };
  matchAcrossCopies(Base, code, (candidate) => Object.getPrototypeOf(candidate) === Base);
  return Base;
}
