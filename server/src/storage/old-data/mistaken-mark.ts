import { decodeBatch } from "../../codec/command-codec.ts";
import type { Command, StateMachine } from "../../state-machine/index.ts";
import type { Identity } from "../identity/identity-file.ts";
import type { LogStore } from "../log/log-store.ts";

/** Bytes of entries to read at a time. */
const READ_BYTES_MAX = 1_048_576;

/**
 * Whether a directory was marked `disowned` only because its node was too old for the cluster. Versions 0.2
 * and 0.3 write that mark, without a reason, whenever the log rejects their member record.
 *
 * They exit while they apply that record, so it is in the log, after the stored state. A copy that peers have
 * rejected never got a record into the log, and a record of an earlier process has been applied.
 */
export function isMarkMistaken(
  { memberId, incarnation }: Pick<Identity, "memberId" | "incarnation">,
  log: Pick<LogStore, "entries" | "lastIndex">,
  machine: Pick<StateMachine, "appliedIndex" | "clusterLevel" | "member">,
): boolean {
  if (machine.member(memberId)?.incarnation !== incarnation) return false;
  const isTooOld = ({ body }: Command): boolean =>
    body.kind === "member" &&
    body.incarnation === incarnation &&
    body.format > 0 &&
    body.format < machine.clusterLevel;
  for (let next = machine.appliedIndex + 1; next <= log.lastIndex();) {
    for (const { kind, data } of log.entries(next, log.lastIndex(), READ_BYTES_MAX)) {
      if (kind === "commands" && decodeBatch(data).commands.some(isTooOld)) return true;
      next += 1;
    }
  }
  return false;
}
