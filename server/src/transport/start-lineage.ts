/**
 * Identifies one start of a process on a data directory, and the starts before it.
 *
 * Invariant, on which Raft depends: a member never forgets a vote or an entry that it acknowledged. The
 * incarnation keeps out a new data directory. But a copy of a directory has the original's incarnation, and
 * lacks what the original has promised since. So:
 *
 * - each start durably increments a number in the directory and adds a random nonce, before it calls any
 *   peer;
 * - a peer durably records a member's newest start before it accepts a message from that process;
 * - from then on it accepts only that start and its descendants: starts with a higher number whose earlier
 *   nonces include its nonce;
 * - it accepts a descendant only once the recorded process has ended (`node/bootstrap/start-check.ts`).
 *
 * Within one directory, each start has a higher number than all earlier ones, despite crashes, and keeps
 * their nonces. So a restarted node is always accepted. A rejected start therefore belongs to a copy, however
 * often that was started, or to a superseded process, and must stop permanently. A copy that was made while
 * the node ran, and started after it stopped, looks like the node's own next start. Only the entries that it
 * lacks reveal it (`raft/rollback.ts`).
 */
export interface StartLineage {
  /** The data directory's start count, including this start. */
  readonly number: number;
  /** Random hexadecimal digits. They distinguish starts with the same number on copies of one directory. */
  readonly nonce: string;
  /** The nonces of earlier starts, newest first, limited by NONCES_MAX. */
  readonly before: readonly string[];
}

/**
 * The decision on a caller's start: undefined if it is accepted, or else the start that takes precedence.
 * `undecided`: the recorded process may still be running, and the caller should retry.
 */
export type StartConflict = StartLineage | "undecided" | undefined;

/**
 * Maximum number of start nonces kept per directory: more than a copy is likely to be restarted unnoticed,
 * but few enough to fit in a handshake.
 */
export const NONCES_MAX = 64;

/**
 * Whether a member's process start is valid, given its recorded start `known`. It is also accepted if `known`
 * is too old to appear in its nonce history.
 */
export function isAcceptedStart(
  { number, nonce, before }: StartLineage,
  known: Pick<StartLineage, "number" | "nonce">,
): boolean {
  if (number <= known.number) return number === known.number && nonce === known.nonce;
  const kept = before[number - known.number - 1];
  return kept === undefined || kept === known.nonce;
}

/** The stored form of a start. It omits the earlier nonces, which later starts send. */
export function startText({ number, nonce }: Pick<StartLineage, "number" | "nonce">): string {
  return `${number}-${nonce}`;
}

/** The wire form of a start, with its earlier nonces. */
export function lineageText(lineage: StartLineage): string {
  return [startText(lineage), ...lineage.before].join(".");
}

/** Parses what startText() or lineageText() wrote; undefined for any other text. */
export function parseLineage(text: string): StartLineage | undefined {
  const [own = "", ...before] = text.split(".", NONCES_MAX);
  const [, number, nonce] = /^(\d{1,15})-([0-9a-f]{1,16})$/.exec(own) ?? [];
  if (number === undefined || nonce === undefined) return undefined;
  if (!before.every((each) => /^[0-9a-f]{1,16}$/.test(each))) return undefined;
  return { number: Number(number), nonce, before };
}
