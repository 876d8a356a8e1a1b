/**
 * `setImmediate`, captured when the SDK is loaded, so that the SDK keeps working when an application's tests
 * call `vi.useFakeTimers()`.
 */
export const immediately = setImmediate;

/** Cancels what `immediately` scheduled. */
export const clearImmediately = clearImmediate;
