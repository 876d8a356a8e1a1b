/**
 * One run of a process on a data directory.
 *
 * Invariant, on which Raft depends: a member never forgets what it promised under its id, be it a vote in a
 * term or an entry that it acknowledged. The incarnation keeps out a new data directory. But a copy of a
 * directory has the same incarnation as the original, and lacks what the original promised since. So:
 *
 * - each start increments a number in the directory and adds a random nonce, durably before it calls any
 *   peer;
 * - a peer durably notes the newest life of a member that it heard of, before it accepts a message from that
 *   life;
 * - from then on it accepts only that life and its descendants: lives with a higher number whose earlier
 *   nonces include its nonce.
 *
 * In the history of one directory each start has a higher number than all before it, whatever crashes lie
 * between, and keeps their nonces: so a restarted node is always accepted. A refused life is therefore that
 * of a copy, however often the copy was started, or one that has ended: it must stop for good. A copy that
 * was made while the node ran, and started after it stopped, cannot be told from the node's own next start.
 */
export interface StartLineage {
  /** The number of this start of the directory. */
  readonly number: number;
  /**
   * Random hexadecimal digits: they distinguish lives with the same number, which started from copies of one
   * directory.
   */
  readonly nonce: string;
  /** The nonces of earlier starts, the latest first, as far back as NONCES_MAX. */
  readonly before: readonly string[];
}

/**
 * Nonces that a directory keeps: more than the starts of a copy before somebody notices it, but few enough
 * for a handshake.
 */
export const NONCES_MAX = 64;

/**
 * Whether a peer that knows the life `known` of a member accepts another one. If `known` is so old that the
 * other life no longer keeps its nonce, the other life is accepted: the peer was away for that long.
 */
export function isHeeded(
  { number, nonce, before }: StartLineage,
  known: Pick<StartLineage, "number" | "nonce">,
): boolean {
  if (number <= known.number) return number === known.number && nonce === known.nonce;
  const kept = before[number - known.number - 1];
  return kept === undefined || kept === known.nonce;
}

/** A life as it is noted: without earlier nonces, which its descendants send. */
export function lifeText({ number, nonce }: Pick<StartLineage, "number" | "nonce">): string {
  return `${number}-${nonce}`;
}

/** A life with its earlier nonces, as it is sent. */
export function lineageText(life: StartLineage): string {
  return [lifeText(life), ...life.before].join(".");
}

/** Parses what lifeText() or lineageText() wrote; undefined for any other text. */
export function parseLife(text: string): StartLineage | undefined {
  const [own = "", ...before] = text.split(".", NONCES_MAX);
  const [, number, nonce] = /^(\d{1,15})-([0-9a-f]{1,16})$/.exec(own) ?? [];
  if (number === undefined || nonce === undefined) return undefined;
  if (!before.every((each) => /^[0-9a-f]{1,16}$/.test(each))) return undefined;
  return { number: Number(number), nonce, before };
}
