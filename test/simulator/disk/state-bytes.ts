import { createHash } from "node:crypto";
import type {
  Change,
  LeaseImage,
  Limits,
  Quota,
  SetMember,
  StateMeta,
} from "../../../server/src/state-machine/index.ts";

/** The content of all tables of a state. */
export interface StateContent {
  readonly meta: StateMeta | undefined;
  readonly changes: readonly Change[];
  readonly leases: readonly LeaseImage[];
  readonly members: readonly SetMember[];
  readonly quotas: readonly Quota[];
  readonly limits: Limits | undefined;
  readonly historyId: string | undefined;
}

/** Header of an encoded state. It is followed by the SHA-256 of the JSON body, and then the body. */
const MAGIC = "quorate simulated state 1\n";
/** Length of a SHA-256 in hexadecimal digits, plus the newline. */
const DIGEST_LENGTH = 65;

/** Name of the JSON property that holds base64-encoded bytes. */
const BYTES = "$bytes";

/** Encodes a state. Equal content always gives equal bytes, however the engine represents its numbers. */
export function encodeState(content: StateContent): Uint8Array {
  const body = JSON.stringify(content, replace);
  return Buffer.from(`${MAGIC}${digestOf(body)}\n${body}`);
}

/** Decodes a state. Returns undefined if the bytes are corrupt, incomplete or in another format. */
export function decodeState(bytes: Uint8Array): StateContent | undefined {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  if (!text.startsWith(MAGIC)) return undefined;
  const digest = text.slice(MAGIC.length, MAGIC.length + DIGEST_LENGTH - 1);
  const body = text.slice(MAGIC.length + DIGEST_LENGTH);
  if (digestOf(body) !== digest) return undefined;
  // The digest proves that encodeState wrote this.
  const { meta, changes, leases, members, quotas, limits, historyId }: StateContent = JSON.parse(
    body,
    revive,
  );
  return {
    meta,
    // Restore the `entry: undefined` of deletes, which JSON omits.
    changes: changes.map((change) => ({ ...change, entry: change.entry, previous: undefined })),
    leases,
    members,
    quotas,
    limits,
    historyId,
  };
}

function digestOf(body: string): string {
  return createHash("sha256").update(body).digest("hex");
}

/** Reads the original property, because `value` has already been expanded by Buffer's verbose toJSON. */
function replace(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const original = this[key];
  if (!(original instanceof Uint8Array)) return value;
  const { buffer, byteOffset, length } = original;
  return { [BYTES]: Buffer.from(buffer, byteOffset, length).toString("base64") };
}

function revive(_: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (BYTES in value && typeof value[BYTES] === "string") {
    return new Uint8Array(Buffer.from(value[BYTES], "base64"));
  }
  return value;
}
