import type { DiscoverResponse } from "#proto";

/** The result of contacting a node of this installation: its description, or the problem. */
export interface Contact {
  readonly address: string;
  readonly found: DiscoverResponse | string;
}

/** What a node without data does next. */
export type EnrollmentStep =
  | { readonly kind: "found" }
  | { readonly kind: "enroll"; readonly address: string }
  | { readonly kind: "wait"; readonly reason: string };

/**
 * Chooses the next step from the results of contacting all other nodes. `isFounder` says whether this node
 * is one of those that form a new cluster, and `obstacle` why it must not do so now.
 *
 * Invariant: a new cluster is formed only if every other node has responded that it does not belong to one.
 */
export function nextStep(
  contacts: readonly Contact[],
  isFounder: boolean,
  obstacle?: string,
): EnrollmentStep {
  const problems = contacts.flatMap(({ address, found }) => {
    if (typeof found === "string") return `${address}: ${found}`;
    return found.restored ? `${address}: it holds a snapshot, which must be restored on the first node` : [];
  });
  const wait = (reason: string): EnrollmentStep => ({
    kind: "wait",
    reason: [reason, ...problems].join("; "),
  });
  const survivors = contacts.flatMap(({ address, found }) =>
    typeof found !== "string" && found.formed ? { ...found, address } : [],
  );
  if (survivors.length === 0) {
    if (!isFounder) return wait("waiting for a running member of the cluster");
    if (obstacle !== undefined) {
      return wait(
        `waiting for a running member of the cluster: this node has no data, and ${obstacle}. If no member has data, see \`quorate runbook restore-backup\``,
      );
    }
    return problems.length === 0
      ? { kind: "found" }
      : {
          kind: "wait",
          reason: `waiting for the other nodes: ${problems.join("; ")}. A new cluster forms once all of them respond. If they have run before, start them with the data that they have`,
        };
  }
  if (new Set(survivors.flatMap(({ historyId }) => historyId || [])).size > 1) {
    return wait("the other nodes belong to different clusters: check their addresses and DNS");
  }
  const address =
    survivors.find(({ name, leader }) => name === leader)?.address ??
    survivors.find(({ leaderAddress }) => leaderAddress !== "")?.leaderAddress;
  if (address !== undefined) return { kind: "enroll", address };
  const names = [...new Set(survivors.map(({ name }) => name))].join(", ");
  return wait(
    `waiting for a leader: this node has no data, and the cluster continues on ${names}. If a majority of the voters has lost its data, see \`quorate runbook quorum-lost\``,
  );
}

/**
 * Chooses the next step of a node that holds a snapshot of `history`, and must not serve it for the reason
 * `surplus`. It does not join the cluster that made the snapshot, because the restore would be lost unnoticed.
 */
export function nextStepOfRestored(
  contacts: readonly Contact[],
  history: string | undefined,
  surplus: string,
): EnrollmentStep {
  const old = contacts.flatMap(({ found }) =>
    typeof found !== "string" && found.formed && found.historyId === history ? found.name : [],
  );
  if (old.length > 0) {
    return {
      kind: "wait",
      reason: `the cluster that made this node's snapshot still runs on ${old.join(", ")}. Stop it and restore its nodes too, or stop this node and empty its directory to rejoin it. Also, ${surplus}`,
    };
  }
  const step = nextStep(contacts, false);
  return step.kind === "enroll"
    ? step
    : { kind: "wait", reason: `waiting for the restored cluster: ${surplus}` };
}
