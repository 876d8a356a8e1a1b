/** An interruptible sleep. Supports one waiter at a time. */
export class InterruptiblePause {
  #wake: (() => void) | undefined;

  /** Resolves after `ms`, or at the next `wake`. */
  async wait(ms: number): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Interrupts the current wait, if any. */
  wake(): void {
    this.#wake?.();
  }
}
