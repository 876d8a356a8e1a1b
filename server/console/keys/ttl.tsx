import { useState } from "preact/hooks";
import { KEY_TTL_MS_MAX } from "#common/key-ttl";
import { parseDuration } from "#common/units";
import { type Entry, type Lease, numberOf } from "../api/messages.ts";
import { ApiError, call } from "../api/request.ts";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { span } from "../parts/quantity.ts";
import { useLoaded } from "../parts/use-loaded.ts";
import { visibleName } from "../parts/visible-name.ts";
import type { TxnResponse } from "./save.ts";

/** Milliseconds between reads of the remaining time. */
const POLL_MS = 2_000;

/** Shows the time left until a lease expires. */
export function RemainingTtl({ leaseId }: { readonly leaseId: string }) {
  // Stop polling once permission is denied, because every denied request writes an audit record.
  const [isDenied, setDenied] = useState(false);
  const { value, problem } = useLoaded(
    async () => {
      if (isDenied) return undefined;
      try {
        return await call<Pick<Lease, "remainingMs" | "grantedTtlMs">>("Lease/timeToLive", { leaseId });
      } catch (thrown) {
        setDenied(thrown instanceof ApiError && thrown.code === "PERMISSION_DENIED");
        throw thrown;
      }
    },
    [leaseId],
    POLL_MS,
  );
  if (isDenied || problem !== undefined) return <span title={problem}>unknown</span>;
  if (value === undefined) return <>…</>;
  const remainingMs = numberOf(value.remainingMs);
  return <>{remainingMs < 0 ? "expired" : `${span(remainingMs)} of ${span(numberOf(value.grantedTtlMs))}`}</>;
}

interface SetTtlProps {
  /** The key's entry at the time the dialog was opened. */
  readonly entry: Entry;
  readonly done: () => void;
  readonly close: () => void;
}

/** Gives a key a TTL, or detaches it from its lease. */
export function SetTtl({
  entry: { path, value, modRevision, leaseId: before, ttlMs: ownTtl },
  done,
  close,
}: SetTtlProps) {
  const run = async (fields: FormData): Promise<void> => {
    const text = String(fields.get("ttl")).trim();
    const ttlMs = text === "" ? 0 : parseDuration(text);
    if (ttlMs === undefined || (text !== "" && ttlMs < 1)) {
      throw new Error(`"${text}" is not a duration. Enter one such as 30s, 15m or 2h.`);
    }
    if (ttlMs > KEY_TTL_MS_MAX) throw new Error(`A TTL can be at most ${span(KEY_TTL_MS_MAX)}.`);
    const { succeeded, results } = await call<TxnResponse>("KV/txn", {
      compares: [{ path, modRevision }],
      then: [{ put: { path, value, ttlMs } }],
      otherwise: [{ get: { path } }],
    });
    // An earlier attempt may have set the TTL, although its response was lost.
    const current = results?.[0]?.get?.entry;
    const hasTtl = ttlMs === 0 ? current?.leaseId === undefined : numberOf(current?.ttlMs) === ttlMs;
    if (succeeded === true || (current !== undefined && current.value === value && hasTtl)) {
      announce(`${visibleName(path)} ${ttlMs === 0 ? "never expires" : `expires in ${span(ttlMs)}`}.`);
      return done();
    }
    throw new Error(
      "The key changed after this dialog was opened, so its TTL was not set. Close it and try again.",
    );
  };
  return (
    <Confirm title="Set TTL" action="Set TTL" run={run} close={close}>
      <label>
        Delete the key after (at most {span(KEY_TTL_MS_MAX)}; empty for never)
        <input name="ttl" placeholder="30s, 15m, 2h" spellcheck={false} />
      </label>
      {before !== undefined && ownTtl === undefined && (
        <p class="banner risky">
          This detaches the key from lease {before}. If it belongs to a lock or a service instance, it will no
          longer be deleted when its session ends.
        </p>
      )}
    </Confirm>
  );
}
