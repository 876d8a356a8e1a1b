import { refused } from "./exported-key.js";
import { nameOfBytes } from "./foreign-names.js";

/** A record as `quorate export` prints it, or what is to be refused as none. */
export interface UsualRecord {
  readonly record: unknown;
  /** Whether the key had flags, which only Consul has, so that they are lost. */
  readonly flagged: boolean;
}

/**
 * The records in what `quorate export`, `consul kv export`, Consul's HTTP interface or `etcdctl get
 * --write-out json` printed, as `quorate export` has them.
 *
 * @throws CommandFailure (usage) that names the line.
 */
export function usualRecords(said: unknown, line: number): readonly UsualRecord[] {
  if (Array.isArray(said)) return said.flatMap((record) => usualRecords(record, line));
  const asItIs = [{ record: said, flagged: false }];
  if (typeof said !== "object" || said === null) return asItIs;
  if ("header" in said) return "kvs" in said ? usualRecords(said.kvs, line) : [];
  const { key, value, flags, lease } = lowerCase(said);
  if (typeof key !== "string") return asItIs;
  if ("create_revision" in said)
    return [{ record: record(bytesIn(key, line), value, lease), flagged: false }];
  if (flags === undefined) return asItIs;
  // An empty folder in Consul's pages. Here a folder is there as long as a key is in it.
  if (key.endsWith("/") && (value ?? "") === "") return [];
  // No key of Consul begins with "/". If one did, it would still be told from the one without.
  return [{ record: record(Buffer.from(`/${key}`), value), flagged: flags !== 0 }];
}

function record(key: Buffer, value: unknown, lease: unknown = 0): object {
  return { key: nameOfBytes(key), value: value ?? "", encoding: "base64", lease };
}

/** Consul's HTTP interface begins the names of fields with a capital letter, its command line does not. */
function lowerCase(fields: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name.toLowerCase(), value]));
}

function bytesIn(base64: string, line: number): Buffer {
  const bytes = Buffer.from(base64, "base64");
  // Node.js skips invalid characters, so that two keys might become one.
  if (bytes.length > 0 && bytes.toString("base64") === base64) return bytes;
  throw refused(line, `has the key ${JSON.stringify(base64)}, which is not valid base64`);
}
