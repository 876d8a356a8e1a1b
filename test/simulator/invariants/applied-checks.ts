import type { LogEntry } from "../../../server/src/raft/index.ts";
import type { Applied, Command, StateMachine } from "../../../server/src/state-machine/index.ts";
import { PermissionHistory } from "../access/permission-history.ts";
import { SessionRights } from "../access/session-rights.ts";
import { ChangeTimes } from "./change-times.ts";
import { effectsOf, raisedBy } from "./command-effect.ts";
import type { ElectionSafety } from "./election-safety.ts";
import { EqualState } from "./equal-state.ts";
import { ExactlyOnce } from "./exactly-once.ts";
import { ExpiringKeys } from "./expiring-keys.ts";
import { Fencing } from "./fencing.ts";
import { Jobs } from "./jobs.ts";
import type { LeaseBounds } from "./lease-ends.ts";
import { LeaseKeys } from "./lease-keys.ts";
import { LeaseTimes } from "./lease-times.ts";
import { Messages } from "./messages.ts";
import { OwnershipQueues } from "./ownership-queue.ts";
import { Partitions } from "./partitions.ts";
import { QueueEntries } from "./queue-entries.ts";
import { ReferenceHistory } from "./reference-history.ts";
import { Registrations } from "./registrations.ts";
import { Rounds } from "./rounds.ts";
import { SharedOwnership } from "./shared-ownership.ts";
import { checkStateMachineSafety } from "./state-machine-safety.ts";
import { Transactions } from "./transactions.ts";
import { violated } from "./violation.ts";
import { WriteOrder } from "./write-order.ts";

/**
 * Checks applied entries. The first node to apply an entry defines the reference history, and is checked
 * against the command semantics. All other nodes are compared with the first.
 */
export class AppliedChecks {
  readonly history = new ReferenceHistory();
  readonly equalState = new EqualState();
  readonly exactlyOnce = new ExactlyOnce();
  readonly #writeOrder = new WriteOrder();
  readonly queues = new OwnershipQueues(this.history.live);
  readonly queueEntries = new QueueEntries();
  readonly shared = new SharedOwnership(this.history.live);
  readonly registrations = new Registrations();
  readonly partitions = new Partitions();
  readonly messages = new Messages();
  readonly jobs = new Jobs(this.queues);
  readonly transactions = new Transactions(this.history.live);
  readonly rounds = new Rounds(this.history.live);
  readonly rights = new PermissionHistory();
  readonly fencing = new Fencing(this.queues);
  readonly leases: LeaseTimes;
  readonly expiring: ExpiringKeys;
  readonly times = new ChangeTimes();
  /** The cluster's feature level after the last entry. */
  #level = 0;
  readonly #leaseKeys = new LeaseKeys();
  readonly #sessionRights = new SessionRights(this.rights);

  constructor(bounds: LeaseBounds, elections: ElectionSafety) {
    this.leases = new LeaseTimes(bounds, elections);
    this.expiring = new ExpiringKeys(bounds);
  }

  /** Checks an entry that a node has applied. */
  applied(
    nodeId: number,
    entry: LogEntry,
    commands: readonly Command[],
    outcome: Applied,
    machine: Pick<StateMachine, "compactedRevision" | "clusterLevel" | "leasesByDeadline">,
    trueMs: number,
  ): void {
    const first = this.history.entry(entry.index);
    if (first !== undefined) {
      checkStateMachineSafety(nodeId, first.entry, entry);
      this.equalState.checkOutcome(nodeId, entry.index, first.outcome, outcome);
      return;
    }
    if (entry.index !== this.history.index + 1) {
      violated("SMS", `node ${nodeId} applies entry ${entry.index}, and nobody applied the one before it`, {
        node: nodeId,
        index: entry.index,
        applied: this.history.index,
      });
    }
    this.#first(entry, commands, outcome, trueMs);
    this.expiring.settle(entry.index, outcome.leasesEnded.map(Number), machine.leasesByDeadline.size > 0);
    this.times.check(entry, outcome.changes, this.#level);
    this.#level = machine.clusterLevel;
    this.history.addEntry(entry, outcome, machine.compactedRevision, trueMs);
  }

  /** The commands take effect one after another, and each is checked against the state right before it. */
  #first(entry: LogEntry, commands: readonly Command[], outcome: Applied, trueMs: number): void {
    const { history, leases, expiring, queues } = this;
    const alive = (lease: number): boolean => leases.alive(lease) || expiring.alive(lease);
    const appendedMs = (): number => this.times.appendOf(entry).trueMs;
    for (const effect of effectsOf(commands, outcome, history.revision)) {
      const { command } = effect;
      const isThere =
        leases.sessionAlive(command.sessionId) && !this.#sessionRights.belongsToOtherUser(command);
      const repeated = this.exactlyOnce.applied(effect, isThere);
      if (!repeated) {
        this.#writeOrder.applied(effect);
        this.#sessionRights.applied(effect);
        this.fencing.check(effect, trueMs);
        leases.applied(effect, entry, trueMs);
        expiring.applied(effect, this.#level, appendedMs, trueMs);
      }
      history.raise(raisedBy(command, effect.result), trueMs);
      history.addChanges(effect.changes, trueMs);
      this.#leaseKeys.changed(effect.changes, alive);
      this.queueEntries.changed(effect.changes, trueMs);
      this.jobs.changed(command, effect.changes, trueMs);
      queues.changed(effect.changes, trueMs);
      this.shared.changed(effect.changes);
      this.registrations.changed(effect.changes, trueMs);
      this.partitions.changed(effect.changes, trueMs);
      this.messages.changed(effect.changes, trueMs);
      this.transactions.changed(effect.changes);
      this.rounds.changed(effect.changes, trueMs);
      this.rights.changed(effect.changes);
    }
    const ended = outcome.leasesEnded.map(Number);
    leases.settle(
      entry,
      ended.filter((id) => !expiring.has(id)),
    );
    this.#leaseKeys.ended(ended, alive);
  }
}
