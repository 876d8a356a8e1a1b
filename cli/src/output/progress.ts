import type { Terminal } from "../terminal.ts";
import { bytes, count } from "./quantity.ts";

const INTERVAL_MS = 1_000;

/**
 * Prints progress every second. Call the returned function after each key, with the number of keys so far.
 */
export function keyProgress(terminal: Terminal, verb: string): (keys: number) => void {
  const report = everySecond(terminal);
  return (keys) => report(() => `${verb} ${count(keys, "key")}`);
}

/**
 * Reports the progress of a file transfer. Call the result with the size of each chunk and the file size (0
 * if unknown).
 */
export function byteProgress(
  terminal: Terminal,
  verb: string,
): (pieceBytes: number, totalBytes: number) => void {
  const report = everySecond(terminal);
  let doneBytes = 0;
  return (pieceBytes, totalBytes) => {
    doneBytes += pieceBytes;
    report(() => `${verb} ${bytes(doneBytes)}${totalBytes === 0 ? "" : ` of ${bytes(totalBytes)}`}`);
  };
}

function everySecond(terminal: Terminal): (text: () => string) => void {
  let nextMs = performance.now() + INTERVAL_MS;
  return (text) => {
    if (!terminal.isStderrTerminal || performance.now() < nextMs) return;
    nextMs = performance.now() + INTERVAL_MS;
    terminal.error(`quorate: ${text()} …`);
  };
}
