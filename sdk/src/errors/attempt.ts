import { withCallers } from "./callers.ts";

/** Starts a call, and turns a synchronous throw into a rejection. */
export function started<T>(start: () => Promise<T>): Promise<T> {
  try {
    return start();
  } catch (error) {
    return Promise.reject(error);
  }
}

/** Like {@link started}, for application calls: also adds the call site to an error's stack. */
export function attempt<T>(start: () => Promise<T>): Promise<T> {
  return started(start).catch((error: unknown) => {
    throw withCallers(error);
  });
}
