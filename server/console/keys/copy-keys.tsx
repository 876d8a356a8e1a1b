import { useRef, useState } from "preact/hooks";
import { isInside } from "#common/key-paths";
import { shellWord } from "#common/shell-word";
import { messageOf } from "../api/request.ts";
import { keyAddress } from "../frame/route.ts";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { counted } from "../parts/quantity.ts";
import { TextField } from "../parts/text-field.tsx";
import { useLoaded } from "../parts/use-loaded.ts";
import { visibleName } from "../parts/visible-name.ts";
import { named } from "./import-preview.tsx";
import { checkQuotasCanMove, moveQuotas, quotasAt } from "./moved-quotas.ts";
import { copy, isCopied, subtreeAt } from "./subtree-copy.ts";

interface CopyKeysProps {
  readonly path: string;
  /** Whether the originals are deleted. */
  readonly isRename: boolean;
  readonly done: () => void;
  readonly close: () => void;
}

/**
 * Atomically copies or renames a key and its subtree, provided that they have not changed since the preview.
 * A rename then moves their quotas.
 */
export function CopyKeys({ path, isRename, done, close }: CopyKeysProps) {
  const { value, problem, reload } = useLoaded(
    async () => ({ ...(await subtreeAt(path)), quotas: isRename ? await quotasAt(path) : [] }),
    [path],
  );
  const { more = false, entries = [], left = [], quotas = [] } = value ?? {};
  const [typed, setTyped] = useState(path);
  const to = typed.replace(/^(\/.*)\/$/s, "$1");
  /** The target of an attempt that may have been applied, although it did not finish. */
  const unfinished = useRef<string | undefined>(undefined);
  const verb = isRename ? "Rename" : "Copy";
  const run = async (): Promise<void> => {
    if (value === undefined) return;
    if (isInside(to, path)) throw new Error("The new path must be outside the original.");
    if (unfinished.current !== to || !(await isCopied(value, to))) {
      await checkQuotasCanMove(quotas, path, to);
      unfinished.current = to;
      const refusal = await copy(value, to, isRename);
      if (refusal !== undefined) {
        unfinished.current = undefined;
        reload();
        throw new Error(refusal);
      }
    }
    await moveQuotas(quotas, path, to).catch((thrown: unknown) => {
      throw new Error(`The keys were renamed, but a quota was not moved: ${messageOf(thrown)}. Try again.`);
    });
    location.hash = keyAddress(to);
    const moved = quotas.length === 0 ? "" : ` and ${counted(quotas.length, "quota")}`;
    announce(
      `${isRename ? "Moved" : "Copied"} ${counted(entries.length, "key")}${moved} to ${visibleName(to)}.`,
    );
    done();
  };
  const [source, target] = [shellWord(path), to === path ? "NEW_PATH" : shellWord(to)];
  return (
    <Confirm
      title={`${verb} ${visibleName(path)}`}
      action={verb}
      isReady={entries.length > 0 && !more && !(isRename && left.length > 0)}
      run={run}
      close={close}
    >
      <TextField label="New path" value={typed} spellcheck={false} change={setTyped} />
      {problem !== undefined && <p class="problem">{problem}</p>}
      {more ? (
        <p>
          These keys do not fit in one transaction. Copy them with{" "}
          <code>{`quorate export ${source} | quorate import --from ${source} --to ${target} --recipes ${target}`}</code>
          . It names any keys that it leaves out, such as locks.
          {isRename && " Stop the applications that use the keys first, and delete the originals afterwards."}
          {quotas.length > 0 && " Quotas stay at their paths."}
        </p>
      ) : (
        <p>
          {value === undefined
            ? "Counting…"
            : `This ${verb.toLowerCase()} includes ${counted(entries.length, "key")}.`}
          {quotas.length > 0 && ` It also moves ${counted(quotas.length, "quota")}.`}
          {entries.some(({ leaseId }) => leaseId !== undefined) &&
            " Keys keep their remaining time, or their lease."}
        </p>
      )}
      {!more && left.length > 0 && (
        <p class="banner risky">
          {isRename ? "Cannot be renamed" : "Left out"}, because a lock, a session or another user holds them:{" "}
          {named(left)}.{isRename && " Stop their clients first, or copy the other keys."}
        </p>
      )}
    </Confirm>
  );
}
