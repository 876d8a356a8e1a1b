import { Digest, LIMITS_TAG, type StateHash } from "../hash.ts";

/**
 * Limits that all nodes must enforce identically, and that are therefore replicated through the log instead
 * of read from local options. 0 means no limit, for example while a member's version does not support it.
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

  /** Returns the limits if they have been set since the last call. */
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
   * Feeds the limits to the digest. Returns false if none are set, so that states created before limits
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
