/** What the numbers of an answer are relative to. */
export interface Beginning {
  /** The revision at which the run began; undefined if revisions are not compared. */
  readonly base: bigint | undefined;
  readonly firstLease?: bigint;
}

const hidden = new Set(["$typeName", "$unknown", "clusterId", "memberId", "raftTerm"]);

/** An answer as it can be compared: without who gave it, and relative to the beginning of the run. */
export function plain(answer: unknown, beginning: Beginning, name = ""): unknown {
  if (typeof answer === "bigint") {
    const { base, firstLease = 0n } = beginning;
    if (/revision$/i.test(name)) return answer === 0n || base === undefined ? 0 : Number(answer - base);
    if (name === "lease" || name === "ID") return answer === 0n ? 0 : Number(answer - firstLease);
    // Of what is left of a lease, one server may tell a second more than the other.
    if (name === "TTL" && answer > 0n) return 100 * Math.ceil(Number(answer) / 100);
    return Number(answer);
  }
  if (answer instanceof Uint8Array) return Buffer.from(answer).toString("latin1");
  if (Array.isArray(answer)) {
    const items = answer.map((each) => plain(each, beginning, name));
    // etcd tells the keys of a lease in any order.
    return name === "keys" ? items.sort() : items;
  }
  if (typeof answer !== "object" || answer === null) return answer;
  return Object.fromEntries(
    Object.entries(answer)
      .filter(([key, value]) => !hidden.has(key) && value !== undefined)
      .map(([key, value]) => [key, plain(value, beginning, key)]),
  );
}
