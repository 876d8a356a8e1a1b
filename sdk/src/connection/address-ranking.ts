/** When an address was last dialled, and whether that connection is pending or has failed. */
interface LatestDial {
  readonly order: number;
  isWorking: boolean;
}

/**
 * Ranks the addresses of one endpoint. Those that may work come first, and among equals the one that was
 * dialled longest ago. So a second connection to a name of several nodes reaches another node.
 */
export class AddressRanking {
  #addresses = new Map<string, LatestDial>();
  #dials = 0;

  get size(): number {
    return this.#addresses.size;
  }

  get hasUntried(): boolean {
    return [...this.#addresses.values()].some(({ order }) => order === 0);
  }

  /** Records the result of a lookup, and returns it with the best address first. */
  ranked(addresses: readonly string[]): string[] {
    const known = this.#addresses;
    this.#addresses = new Map(
      addresses.map((address) => [address, known.get(address) ?? { order: 0, isWorking: true }]),
    );
    return [...this.#addresses]
      .sort(([, a], [, b]) => Number(b.isWorking) - Number(a.isWorking) || a.order - b.order)
      .map(([address]) => address);
  }

  /** An address ranks last from its dial until `judge` says that it works. */
  dialled(address: string): void {
    this.#addresses.set(address, { order: ++this.#dials, isWorking: false });
  }

  judge(address: string, isWorking: boolean): void {
    const record = this.#addresses.get(address);
    if (record !== undefined) record.isWorking = isWorking;
  }
}
