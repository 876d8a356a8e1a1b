import { numberOf } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { visibleName } from "../parts/visible-name.ts";
import { bytesOfMib, mibText } from "./mebibytes.ts";

/** A subtree's quota and its current usage. */
export interface Quota {
  readonly path: string;
  readonly keysMax?: string;
  readonly bytesMax?: string;
  readonly keys?: string;
  readonly bytes?: string;
}

interface SetQuotaProps {
  readonly path: string;
  readonly quota: Quota | undefined;
  readonly done: () => void;
  readonly close: () => void;
}

/** The dialog for setting a subtree's quota. */
export function SetQuota({ path, quota, done, close }: SetQuotaProps) {
  const run = async (fields: FormData): Promise<void> => {
    const keysMax = String(Number(fields.get("keys")));
    const bytesMax = String(bytesOfMib(Number(fields.get("mib"))));
    await call("Space/setQuota", { path, keysMax, bytesMax });
    announce(`${keysMax === "0" && bytesMax === "0" ? "Removed" : "Set"} the quota of ${visibleName(path)}.`);
    done();
  };
  return (
    <Confirm title="Set quota" action="Set" run={run} close={close}>
      <p>
        Writes are rejected if <code>{path}</code> and the keys below it would exceed these limits. Existing
        keys are not deleted.
      </p>
      <label>
        Maximum number of keys (0 for no limit)
        <input name="keys" type="number" min="0" required defaultValue={quota?.keysMax ?? "0"} />
      </label>
      <label>
        Maximum size of keys and values, in MiB (0 for no limit)
        <input
          name="mib"
          type="number"
          min="0"
          step="any"
          required
          defaultValue={mibText(numberOf(quota?.bytesMax))}
        />
      </label>
    </Confirm>
  );
}
