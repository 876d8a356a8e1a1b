/** The baseline for the revisions and lease IDs in a response. */
export interface Beginning {
  /** The revision at which the run began; undefined if revisions are not compared. */
  readonly base: bigint | undefined;
  readonly firstLease?: bigint;
}

const hidden = new Set(["$typeName", "$unknown", "clusterId", "memberId", "raftTerm"]);

/**
 * Normalizes a response for comparison: removes the server's identity, and makes numbers relative to the
 * start of the run.
 */
export function plain(answer: unknown, beginning: Beginning, name = ""): unknown {
  if (typeof answer === "bigint") {
    const { base, firstLease = 0n } = beginning;
    if (/revision$/i.test(name)) return answer === 0n || base === undefined ? 0 : Number(answer - base);
    if (name === "lease" || name === "ID") return answer === 0n ? 0 : Number(answer - firstLease);
    // The remaining TTL may differ by a second between the servers.
    if (name === "TTL" && answer > 0n) return 100 * Math.ceil(Number(answer) / 100);
    return Number(answer);
  }
  if (answer instanceof Uint8Array) return Buffer.from(answer).toString("latin1");
  if (Array.isArray(answer)) {
    const items = answer.map((each) => plain(each, beginning, name));
    // etcd returns a lease's keys in no particular order.
    return name === "keys" ? items.sort() : items;
  }
  if (typeof answer !== "object" || answer === null) return answer;
  return Object.fromEntries(
    Object.entries(answer)
      .filter(([key, value]) => !hidden.has(key) && value !== undefined)
      .map(([key, value]) => [key, plain(value, beginning, key)]),
  );
}
