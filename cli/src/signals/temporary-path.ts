import { rmSync } from "node:fs";
import { endingSignals } from "./signals.ts";

/** Removes a file or directory, if it still exists, when the scope ends or a signal ends the process. */
export function temporaryPath(path: string): Disposable {
  const remove = (): void => rmSync(path, { recursive: true, force: true });
  const end = (signal: NodeJS.Signals): void => {
    remove();
    // The listener is gone by now, so the signal has its default effect.
    process.kill(process.pid, signal);
  };
  for (const signal of endingSignals) process.once(signal, end);
  return {
    [Symbol.dispose]() {
      for (const signal of endingSignals) process.off(signal, end);
      remove();
    },
  };
}
