import { invalidLine } from "./exported-key.ts";
import { nameOfBytes } from "./foreign-names.ts";

/** A record converted to the format of `quorate export`, but not yet validated. */
export interface NormalizedRecord {
  readonly record: unknown;
  /** Whether the key had Consul flags, which the import discards. */
  readonly hasFlags: boolean;
}

/**
 * Converts the output of `quorate export`, `consul kv export`, Consul's HTTP API or `etcdctl get --write-out
 * json` to records in the format of `quorate export`.
 *
 * @throws CommandFailure (usage) that names the line.
 */
export function normalizedRecords(parsed: unknown, line: number): readonly NormalizedRecord[] {
  if (Array.isArray(parsed)) return parsed.flatMap((record) => normalizedRecords(record, line));
  const unchanged = [{ record: parsed, hasFlags: false }];
  if (typeof parsed !== "object" || parsed === null) return unchanged;
  if ("header" in parsed) return "kvs" in parsed ? normalizedRecords(parsed.kvs, line) : [];
  const fields: Readonly<Record<string, unknown>> = "key" in parsed ? parsed : lowerCase(parsed);
  const { key, value, flags, lease } = fields;
  if (typeof key !== "string") return unchanged;
  if ("create_revision" in parsed)
    return [{ record: record(decodeKey(key, line), value, lease), hasFlags: false }];
  if (flags === undefined) return unchanged;
  // Skip an empty folder created in Consul's UI. In Quorate, a directory exists only while it contains a key.
  if (key.endsWith("/") && (value ?? "") === "") return [];
  // Consul keys never begin with "/". If one did, it would still map to a distinct key.
  return [{ record: record(Buffer.from(`/${key}`), value), hasFlags: flags !== 0 }];
}

function record(key: Buffer, value: unknown, lease: unknown = 0): object {
  return { key: nameOfBytes(key), value: value ?? "", encoding: "base64", lease };
}

/** Normalizes field names, which are capitalized by Consul's HTTP API but not by its CLI. */
function lowerCase(fields: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name.toLowerCase(), value]));
}

function decodeKey(base64: string, line: number): Buffer {
  const bytes = Buffer.from(base64, "base64");
  // Validate by re-encoding: Node.js skips invalid base64 characters, so two different keys could decode to
  // the same bytes.
  if (bytes.length > 0 && bytes.toString("base64") === base64) return bytes;
  throw invalidLine(line, `has the key ${JSON.stringify(base64)}, which is not valid base64`);
}
