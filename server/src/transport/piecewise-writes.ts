/**
 * The bytes that all large writes of the process have in progress, and the limits of one piece. TLS copies a
 * piece into a buffer that the connection keeps, so a fleet must get small ones even while few are served.
 */
const PIECES_BYTES = 1_048_576;
export const PIECE_BYTES_MAX = 262_144;
export const PIECE_BYTES_MIN = 32_768;
/** Maximum number of queued pieces written per event-loop iteration: about 10 ms. */
const TURN_PIECES_MAX = 128;
/** A write that lasts longer, in milliseconds, has filled the buffers, and advances as its client reads. */
const SLOW_WRITE_MS = 1_000;
/** The share of the writes that must advance. A few slow clients among many hung ones free too little. */
const READING_SHARE_MIN = 0.1;

/** The outputs with a write in progress. */
const outputs = new Set<Output>();
/** For each output that can take another piece, the function that writes it. */
const due: (() => void)[] = [];
/** When each output last sent a piece of a slow write. */
const slowPieceMs = new WeakMap<Output, number>();

/** Whether the large writes in progress wait for slow clients, rather than for hung ones. */
export function areSlowClientsReading(): boolean {
  const sinceMs = performance.now() - SLOW_WRITE_MS;
  const reading = [...outputs].filter((output) => (slowPieceMs.get(output) ?? sinceMs) > sinceMs);
  return reading.length > READING_SHARE_MIN * outputs.size;
}

/** A stream to a client. It may close without completing its writes. */
export interface Output {
  readonly destroyed: boolean;
  once(event: "close", listener: () => void): unknown;
  off(event: "close", listener: () => void): unknown;
}

/** The callback of a write. */
export type WriteCallback = (error?: Error | null) => void;

/**
 * Passes `buffers` to `write` in pieces, each after the previous one is sent. Large buffers are not copied,
 * so any number of outputs can share them. Calls `done` once, with an error if the output fails or closes.
 */
export function writeInPieces(
  output: Output,
  buffers: readonly Buffer[],
  write: (piece: Buffer, sent: WriteCallback) => void,
  done: WriteCallback,
): void {
  let [index, offset] = [0, 0];
  let isDone = false;
  const startedMs = performance.now();
  const isOutermost = !outputs.has(output);
  const finish: WriteCallback = (error) => {
    if (isDone) return;
    isDone = true;
    if (isOutermost) outputs.delete(output);
    output.off("close", closed);
    done(error);
  };
  const closed = (): void => finish(new Error("the client's stream has closed"));
  const nextPiece = (): Buffer => {
    const parts: Buffer[] = [];
    let left = pieceBytes();
    for (let buffer = buffers[index]; buffer !== undefined && left > 0; buffer = buffers[index]) {
      const part = buffer.subarray(offset, offset + left);
      parts.push(part);
      left -= part.length;
      offset += part.length;
      if (offset === buffer.length) [index, offset] = [index + 1, 0];
    }
    return parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts);
  };
  const sent: WriteCallback = (error) => {
    const nowMs = performance.now();
    if (nowMs - startedMs > SLOW_WRITE_MS) slowPieceMs.set(output, nowMs);
    if (error || index === buffers.length) finish(error);
    else schedule(proceed);
  };
  const proceed = (): void => {
    if (isDone || output.destroyed) closed();
    else write(nextPiece(), sent);
  };
  outputs.add(output);
  output.once("close", closed);
  if (outputs.size <= TURN_PIECES_MAX) proceed();
  else schedule(proceed);
}

function schedule(write: () => void): void {
  if (due.push(write) === 1) setImmediate(writeDue);
}

function writeDue(): void {
  const writes = due.splice(0, TURN_PIECES_MAX);
  if (due.length > 0) setImmediate(writeDue);
  for (const write of writes) write();
}

function pieceBytes(): number {
  return Math.max(PIECE_BYTES_MIN, Math.min(PIECE_BYTES_MAX, Math.floor(PIECES_BYTES / outputs.size)));
}
