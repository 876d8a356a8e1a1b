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
  const listener = (data: Buffer): void => {
    const keys = data.toString("utf8");
    // Only a single digit counts. Pasted text and the sequences of keys such as Delete also contain digits.
    if (/^[1-9]$/.test(keys)) actions.killNode?.(Number(keys));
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
      stdin.off("data", listener);
      stdin.setRawMode(false);
      stdin.pause();
    },
  };
}
