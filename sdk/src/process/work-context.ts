import { AsyncLocalStorage } from "node:async_hooks";

const NONE: readonly never[] = [];
const storage = new AsyncLocalStorage<readonly Frame[]>();
const listenerContexts = new WeakMap<AbortSignal, readonly Frame[]>();

/**
 * One call of an application's function. `enclosingMarkers` includes its marker in all code that it starts.
 * Timers and streams that it created keep referring to it after it has settled.
 */
export class Frame {
  /** Undefined once the function has settled, unless the marker is kept. */
  marker: object | undefined;
  isSettled = false;
  /** A task that a settled function has left behind does not pass its marker on to a new function. */
  readonly #context: readonly Frame[] = [...unsettled(storage.getStore()), this];

  constructor(marker: object) {
    this.marker = marker;
  }

  /** Calls the function. A lazy promise that it returns starts its work inside the frame too. */
  run<Result>(work: () => Result): Promise<Awaited<Result>> {
    return storage.run(this.#context, async (): Promise<Awaited<Result>> => await work());
  }

  /** Makes the listeners of a signal part of the function; see `inContextOf`. */
  adoptListeners(signal: AbortSignal): void {
    listenerContexts.set(signal, this.#context);
  }

  /** With `keepsMarker`, the tasks that the function has left behind continue to see the marker. */
  settle(keepsMarker = false): void {
    this.isSettled = true;
    if (!keepsMarker) this.marker = undefined;
  }
}

/** Runs a function. Until it settles, `enclosingMarkers` includes `marker` in all code that it starts. */
export async function runMarked<Result>(marker: object, work: () => Result): Promise<Awaited<Result>> {
  const frame = new Frame(marker);
  try {
    return await frame.run(work);
  } finally {
    frame.settle();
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

/** Calls `abort` inside the function that has adopted the signal's listeners, if there is one. */
export function inContextOf(signal: AbortSignal, abort: () => void): void {
  const frames = listenerContexts.get(signal);
  if (frames === undefined) abort();
  else storage.run(frames, abort);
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
