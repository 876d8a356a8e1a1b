/** A disk operation, in a blocking and an asynchronous form. */
export interface DiskWait {
  block(): void;
  /** Runs on another thread, and calls `done` with the error, or with null. */
  start(done: (error: unknown) => void): void;
}

/**
 * A log operation, written as a generator that yields whenever it must wait for the disk. It is abandoned if
 * a disk operation fails.
 */
export type DiskWork<Result = void> = Generator<DiskWait, Result, void>;

/** Runs the work synchronously. Used during startup and by offline tools. */
export function runBlocking(work: DiskWork): void {
  for (const wait of work) wait.block();
}

/** Does the work without blocking on the disk, and calls `done` with the error, or with null. */
export function runInBackground(work: DiskWork, done: (error: unknown) => void): void {
  try {
    const step = work.next();
    if (!step.done) {
      step.value.start((error) => (error === null ? runInBackground(work, done) : done(error)));
      return;
    }
  } catch (error) {
    done(error);
    return;
  }
  done(null);
}
