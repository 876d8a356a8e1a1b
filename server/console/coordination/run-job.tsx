import { jobRequestPath } from "#common/recipes/job-record";
import { call } from "../api/request.ts";
import type { TxnResponse } from "../keys/save.ts";
import { Confirm } from "../parts/dialog.tsx";

/** Milliseconds after which a request is withdrawn, so that it cannot cause a run much later. */
const REQUEST_TTL_MS = 60_000;

interface RunJobProps {
  readonly job: string;
  readonly done: () => void;
  readonly close: () => void;
}

/** Asks the holder of a job's lock to run it now, as `quorate cron run` does. */
export function RunJob({ job, done, close }: RunJobProps) {
  const run = async (): Promise<void> => {
    const path = jobRequestPath(job);
    const { succeeded } = await call<TxnResponse>("KV/txn", {
      compares: [{ path, relation: "RELATION_EQUAL", modRevision: "0" }],
      then: [{ put: { path, ttlMs: REQUEST_TTL_MS } }],
    });
    if (succeeded !== true) throw new Error("Another request for a run is waiting.");
    done();
  };
  return (
    <Confirm title="Run now" action="Run" result={`Requested a run of ${job}.`} run={run} close={close}>
      <p>
        The process that holds the lock of <code>{job}</code> runs it, after any run that is in progress. The
        request is withdrawn if the run has not started within a minute. The schedule does not change.
      </p>
    </Confirm>
  );
}
