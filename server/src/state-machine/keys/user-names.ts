/** Maximum number of interned names. The table is cleared when it is full. */
const NAMES_MAX = 10_000;

/** Keeps one string per user name, so that a million versions by the same user share it. */
export class UserNames {
  readonly #names = new Map<string, string>();

  /** Number of interned names. */
  get count(): number {
    return this.#names.size;
  }

  /** Returns the interned string for a name. */
  shared(name: string): string {
    if (name === "") return "";
    const known = this.#names.get(name);
    if (known !== undefined) return known;
    if (this.#names.size >= NAMES_MAX) this.#names.clear();
    this.#names.set(name, name);
    return name;
  }
}
