/**
 * The one way in which the simulator looks inside the server and the SDK, which have no hooks for it. The
 * compiler checks each method's name and arguments, and the method always receives every argument. `owner` is
 * a class's prototype, or the class itself for a static method.
 */

type Method = (...given: never[]) => unknown;
type MethodName<Instance> = {
  [Name in keyof Instance]: Instance[Name] extends Method ? Name : never;
}[keyof Instance];
type ArgumentsOf<Instance, Name extends keyof Instance> = Parameters<Extract<Instance[Name], Method>>;
type ResultOf<Instance, Name extends keyof Instance> = ReturnType<Extract<Instance[Name], Method>>;

/** A call that has not reached its method yet. */
export interface Call<Instance, Arguments, Result> {
  readonly instance: Instance;
  /** Assign to an element to change what the method receives. */
  readonly given: Arguments;
  /** Runs the method. */
  proceed(): Result;
}

/** Runs `handle` instead of each call of a method. Use it only to change a call, or to act on both sides. */
export function intercept<Instance, Name extends MethodName<Instance>>(
  owner: Instance,
  name: Name,
  handle: (
    call: Call<Instance, ArgumentsOf<Instance, Name>, ResultOf<Instance, Name>>,
  ) => ResultOf<Instance, Name>,
): void {
  const method = owner[name] as Method;
  owner[name] = function (this: Instance, ...given: ArgumentsOf<Instance, Name>) {
    return handle({ instance: this, given, proceed: () => Reflect.apply(method, this, given) });
  } as Instance[Name];
}

/** Calls `listener` before each call of a method. */
export function before<Instance, Name extends MethodName<Instance>>(
  owner: Instance,
  name: Name,
  listener: (instance: Instance, ...given: ArgumentsOf<Instance, Name>) => void,
): void {
  intercept(owner, name, ({ instance, given, proceed }) => {
    listener(instance, ...given);
    return proceed();
  });
}

/** Calls `listener` after each call of a method that returns. */
export function after<Instance, Name extends MethodName<Instance>>(
  owner: Instance,
  name: Name,
  listener: (
    instance: Instance,
    given: ArgumentsOf<Instance, Name>,
    result: ResultOf<Instance, Name>,
  ) => void,
): void {
  intercept(owner, name, ({ instance, given, proceed }) => {
    const result = proceed();
    listener(instance, given, result);
    return result;
  });
}
