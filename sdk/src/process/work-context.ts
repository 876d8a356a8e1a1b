import { AsyncLocalStorage } from "node:async_hooks";

/** One call of a function. Timers and streams that it created keep referring to it after it has settled. */
interface Frame {
  /** Undefined once the function has settled, unless the marker is kept. */
  marker: object | undefined;
  isSettled: boolean;
}

const NONE: readonly never[] = [];
const storage = new AsyncLocalStorage<readonly Frame[]>();

/**
 * Runs an application's function. Until it settles, `enclosingMarkers` includes `marker` in all code that it
 * starts.
 *
 * If the function rejects with an error that `keepsMarker` accepts, the tasks that it leaves behind keep the
 * marker. Another function that such a task runs does not inherit the marker.
 */
export async function runMarked<Result>(
  marker: object,
  work: () => Result,
  keepsMarker?: (error: unknown) => boolean,
): Promise<Awaited<Result>> {
  const frame: Frame = { marker, isSettled: false };
  let isKept = false;
  try {
    return await storage.run([...unsettled(storage.getStore()), frame], work);
  } catch (error) {
    isKept = keepsMarker?.(error) === true;
    throw error;
  } finally {
    frame.isSettled = true;
    if (!isKept) frame.marker = undefined;
  }
}

/** The markers of the functions that started the calling code, outermost first. */
export function enclosingMarkers(): readonly object[] {
  const frames = storage.getStore();
  return frames === undefined ? NONE : frames.flatMap(({ marker }) => marker ?? NONE);
}

/**
 * Ties a listener to the functions that enclose its registration. It would otherwise belong to whichever
 * function happened to create the timer or the stream that calls it.
 */
export function inCurrentContext<Event>(listener: (event: Event) => void): (event: Event) => void {
  const frames = unsettled(storage.getStore());
  return (event) => runIn(frames, () => listener(event));
}

/** Runs code that belongs to no function, whichever one caused it to run. */
export function outsideWork<Result>(action: () => Result): Result {
  return runIn(NONE, action);
}

function runIn<Result>(frames: readonly Frame[], action: () => Result): Result {
  // Most listeners are registered and called outside any function, and `run` would add 300 ns to each event.
  const isOutside = frames.length === 0 && storage.getStore() === undefined;
  return isOutside ? action() : storage.run(frames, action);
}

function unsettled(frames: readonly Frame[] = NONE): Frame[] {
  return frames.filter(({ isSettled }) => !isSettled);
}
