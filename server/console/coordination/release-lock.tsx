import { releaseRequestPath } from "@quorate/common/recipes/lock-queues";
import { useState } from "preact/hooks";
import { numberOf } from "../api/messages.js";
import { call } from "../api/request.js";
import { fieldOf } from "../keys/value.js";
import { Confirm } from "../parts/dialog.js";
import type { Contender } from "./contenders.js";

interface ReleaseLockProps {
  readonly lock: string;
  readonly holder: Contender;
  readonly isForced: boolean;
  readonly changed: () => void;
  readonly close: () => void;
}

/** The confirmation dialog for requesting or forcing the release of a lock. */
export function ReleaseLock({ lock, holder, isForced, changed, close }: ReleaseLockProps) {
  const [note, setNote] = useState("");
  const { path, createRevision = "0", leaseId = "0" } = holder.entry;
  const run = async (): Promise<void> => {
    // The compare ensures that only this holder is affected, not a successor.
    const compares = [{ path, relation: "RELATION_EQUAL", createRevision }];
    const change = isForced
      ? { delete: { path, recursive: true } }
      : { put: { path: releaseRequestPath(path), value: fieldOf(note), leaseId } };
    const { succeeded } = await call<{ succeeded?: boolean }>("KV/txn", { compares, then: [change] });
    changed();
    if (succeeded !== true)
      throw new Error("This holder has already released the lock. Nothing was changed.");
  };
  if (isForced) {
    return (
      <Confirm title="Force release" action="Force release" isDangerous run={run} close={close}>
        <p>
          <strong>{holder.name}</strong> loses <code>{lock}</code> immediately, and the next waiter acquires
          it. The holder may still be running. Its writes are rejected only if they carry its fencing token,{" "}
          {numberOf(createRevision)}.
        </p>
      </Confirm>
    );
  }
  return (
    <Confirm title="Request release" action="Send request" run={run} close={close}>
      <p>
        <strong>{holder.name}</strong> is asked to release <code>{lock}</code>. The holder decides whether and
        when to do so.
      </p>
      <label>
        Reason
        <input value={note} maxLength={200} onInput={(event) => setNote(event.currentTarget.value)} />
      </label>
    </Confirm>
  );
}
