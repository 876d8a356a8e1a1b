import { releaseRequestPath } from "@quorate/common/recipes/lock-queues";
import { useState } from "preact/hooks";
import { numberOf } from "../api/messages.js";
import { ask } from "../api/request.js";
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

/** Asks for a lock that somebody holds, or takes it away, after it has said what that means. */
export function ReleaseLock({ lock, holder, isForced, changed, close }: ReleaseLockProps) {
  const [note, setNote] = useState("");
  const { path, createRevision = "0", leaseId = "0" } = holder.entry;
  const run = async (): Promise<void> => {
    // Only this holder, never one that came after it.
    const compares = [{ path, relation: "RELATION_EQUAL", createRevision }];
    const change = isForced
      ? { delete: { path, recursive: true } }
      : { put: { path: releaseRequestPath(path), value: fieldOf(note), leaseId } };
    const { succeeded } = await ask<{ succeeded?: boolean }>("KV/txn", { compares, then: [change] });
    changed();
    if (succeeded !== true) throw new Error("it has given the lock back already: nothing was done");
  };
  if (isForced) {
    return (
      <Confirm title="Take the lock away" action="Take away" isDangerous run={run} close={close}>
        <p>
          <strong>{holder.name}</strong> loses <code>{lock}</code> at once, and the next in the queue gets it.
          It may still be at work: only writes that carry its token {numberOf(createRevision)} are refused
          from then on.
        </p>
      </Confirm>
    );
  }
  return (
    <Confirm title="Ask for the lock" action="Ask" run={run} close={close}>
      <p>
        <strong>{holder.name}</strong> is told that somebody wants <code>{lock}</code>. It gives it back when
        it is ready to, or not at all.
      </p>
      <label>
        Why
        <input value={note} maxLength={200} onInput={(event) => setNote(event.currentTarget.value)} />
      </label>
    </Confirm>
  );
}
