import { useState } from "preact/hooks";
import { holderRelease, revokeIfEmpty } from "#common/recipes/lock-holders";
import { numberOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { fieldOf } from "../keys/value.ts";
import { Confirm } from "../parts/dialog.tsx";
import type { Contender } from "./contenders.ts";
import { readLease, remainingMsOf } from "./detached.ts";

interface ReleaseLockProps {
  readonly lock: string;
  readonly holder: Contender;
  /** The holder's application and host, if they are known. */
  readonly client: string | undefined;
  readonly isForced: boolean;
  readonly changed: () => void;
  readonly close: () => void;
}

/** The confirmation dialog for requesting or forcing the release of a lock. */
export function ReleaseLock({ lock, holder, client, isForced, changed, close }: ReleaseLockProps) {
  const [note, setNote] = useState("");
  const { path, createRevision = "0", leaseId = "0" } = holder.entry;
  const run = async (): Promise<void> => {
    const isDetached = (await remainingMsOf(holder.entry)) !== undefined;
    if (isDetached && !isForced) {
      throw new Error(
        "This lock is detached, so no process receives requests. Wait for its TTL, or force the release.",
      );
    }
    const { compare, change } = holderRelease(
      { path, createRevision, lease: leaseId },
      isForced ? undefined : note,
    );
    const operation =
      change.kind === "delete"
        ? { delete: { path: change.path, recursive: change.recursive } }
        : { put: { path: change.path, value: fieldOf(change.note), leaseId: change.lease } };
    const compares = [{ ...compare, relation: "RELATION_EQUAL" }];
    const { succeeded } = await call<{ succeeded?: boolean }>("KV/txn", { compares, then: [operation] });
    if (succeeded === true && isDetached) {
      await revokeIfEmpty(
        () => readLease(leaseId),
        () => call("Lease/revoke", { leaseId }),
      );
    }
    changed();
    if (succeeded !== true)
      throw new Error("This holder has already released the lock. Nothing was changed.");
  };
  const who = (
    <>
      <strong>{holder.name}</strong>
      {client && `, ${client},`}
    </>
  );
  if (isForced) {
    return (
      <Confirm
        title="Force release"
        result={`Removed the holder of ${lock}.`}
        action="Force release"
        isDangerous
        run={run}
        close={close}
      >
        <p>
          {who} loses <code>{lock}</code> immediately.{" "}
          {holder.mode === "read"
            ? "A writer that waits acquires it only once the other readers have released it too."
            : "If others wait, the next in line acquires it."}{" "}
          The holder may still be running. Its writes are rejected only if they carry its fencing token,{" "}
          {numberOf(createRevision)}.
        </p>
      </Confirm>
    );
  }
  return (
    <Confirm
      title="Request release"
      result={`Sent the request to the holder of ${lock}.`}
      action="Send request"
      run={run}
      close={close}
    >
      <p>
        {who} is asked to release <code>{lock}</code>. The holder decides whether and when to do so.
      </p>
      <label>
        Reason
        <input value={note} maxLength={200} onInput={(event) => setNote(event.currentTarget.value)} />
      </label>
    </Confirm>
  );
}
