import { Digest, LIMITS_TAG, type StateHash } from "../hash.js";

/**
 * Limits that every node must apply alike, so they are part of the state and set through the log, not read
 * from a node's own options. 0 for none, for example while some member's version does not know them.
 */
export interface Limits {
  /** Maximum bytes of everything retained, history included. */
  readonly spaceBytesMax: number;
  /** Maximum bytes of results that a session retains. The last result may exceed it. */
  readonly sessionResultBytesMax: number;
  /** Maximum operations per transaction; absent for the default. Checked before a command is proposed. */
  readonly txnOperationsMax?: number;
  /** Maximum size of a value in bytes; absent for the default. Checked before a command is proposed. */
  readonly valueBytesMax?: number;
  /**
   * The members, as decimal ids, for which an administrator has raised the NOSPACE alarm; absent for none.
   * While there is one, the store does not grow.
   */
  readonly alarms?: readonly string[];
}

const none: Limits = { spaceBytesMax: 0, sessionResultBytesMax: 0 };

/** The cluster-wide limits, as set through the log. */
export class AgreedLimits {
  readonly #hash: StateHash;
  readonly #digest = new Digest();
  #limits = none;
  #changed = false;

  constructor(hash: StateHash) {
    this.#hash = hash;
  }

  get current(): Limits {
    return this.#limits;
  }

  set(limits: Limits): void {
    if (this.#feed()) this.#hash.remove(this.#digest.a, this.#digest.b);
    this.#limits = limits;
    if (this.#feed()) this.#hash.add(this.#digest.a, this.#digest.b);
    this.#changed = true;
  }

  /** The limits if they were set since the last call. */
  takeChanged(): Limits | undefined {
    if (!this.#changed) return undefined;
    this.#changed = false;
    return this.#limits;
  }

  /** Restores the limits of a saved state. */
  restore(limits: Limits): void {
    this.set(limits);
    this.#changed = false;
  }

  /**
   * Digests the limits; false if there are none: they are then left out, so that states from before limits
   * existed keep their hash.
   */
  #feed(): boolean {
    const {
      spaceBytesMax,
      sessionResultBytesMax,
      txnOperationsMax = 0,
      valueBytesMax = 0,
      alarms = [],
    } = this.#limits;
    const hasNewer = txnOperationsMax !== 0 || valueBytesMax !== 0 || alarms.length > 0;
    if (spaceBytesMax === 0 && sessionResultBytesMax === 0 && !hasNewer) return false;
    const digest = this.#digest;
    digest.start(LIMITS_TAG);
    digest.number(spaceBytesMax);
    digest.number(sessionResultBytesMax);
    if (hasNewer) {
      digest.number(txnOperationsMax);
      digest.number(valueBytesMax);
      for (const member of alarms) digest.text(member);
    }
    digest.finish();
    return true;
  }
}
