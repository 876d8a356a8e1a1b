/**
 * A digit counts only if no other input arrives within this time before or after it. Digits also occur in a
 * command that is typed into the wrong terminal, in pasted text, and in the sequences of keys such as Delete.
 */
const DIGIT_ALONE_MS = 500;

/** Listens for key presses until closed. Does nothing if stdin is not a terminal. */
export interface Keys {
  close(): void;
}

/** Handlers for key presses. Ctrl-C is treated as `q`, because it raises no signal in raw mode. */
export interface KeyActions {
  readonly quit: () => void;
  readonly restart: () => void;
  /** Receives the digit that was pressed: 1 stands for the first node. */
  readonly killNode?: (position: number) => void;
}

/** Starts listening. */
export function listenForKeys(actions: KeyActions): Keys {
  const { stdin } = process;
  if (stdin.isTTY !== true) return { close: () => {} };
  let recentInput: NodeJS.Timeout | undefined;
  const listener = (data: Buffer): void => {
    const keys = data.toString("utf8");
    const isLoneDigit = recentInput === undefined && /^[1-9]$/.test(keys);
    clearTimeout(recentInput);
    recentInput = setTimeout(() => {
      recentInput = undefined;
      if (isLoneDigit) actions.killNode?.(Number(keys));
    }, DIGIT_ALONE_MS);
    for (const key of keys) {
      if (key === "q" || key === "\u0003") actions.quit();
      else if (key === "r") actions.restart();
    }
  };
  stdin.setRawMode(true);
  stdin.resume();
  stdin.on("data", listener);
  return {
    close() {
      clearTimeout(recentInput);
      stdin.off("data", listener);
      stdin.setRawMode(false);
      stdin.pause();
    },
  };
}
