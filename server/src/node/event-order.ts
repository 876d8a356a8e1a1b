import type { DataFiles } from "./durability/data-files.ts";
import type { DiskStall } from "./durability/disk-stall.ts";
import type { FileRepairs } from "./durability/file-repairs.ts";
import type { Lessor } from "./leases/lessor.ts";
import type { DiskSpace } from "./maintenance/disk-space.ts";
import type { LowSpaceControl } from "./maintenance/low-space-control.ts";
import type { Maintenance } from "./maintenance/maintenance.ts";
import type { MemorySpace } from "./maintenance/memory-space.ts";
import type { Administration } from "./members/administration.ts";
import type { Autopilot } from "./members/autopilot.ts";
import type { ConfigurationFollower } from "./members/configuration-follower.ts";
import type { Decommission } from "./members/decommission.ts";
import type { BadLinkWarning } from "./members/leadership/bad-link-warning.ts";
import type { LeaderPreference } from "./members/leadership/leader-preference.ts";
import type { LeaderTracker } from "./members/leadership/leader-tracker.ts";
import type { LinkSurvey } from "./members/leadership/link-survey.ts";
import type { LowSpaceHandOver } from "./members/leadership/low-space-hand-over.ts";
import type { MemberPublisher } from "./members/member-publisher.ts";
import type { PartEvents } from "./part.ts";
import type { Readiness } from "./readiness.ts";
import type { ApplyBarrier } from "./requests/apply-barrier.ts";
import type { Proposals } from "./requests/proposals.ts";
import type { Reads } from "./requests/reads.ts";
import type { RevisionWaits } from "./requests/revision-waits.ts";
import type { StateAgreement } from "./state-check/state-agreement.ts";
import type { LeaderlessWatches } from "./watches/leaderless-watches.ts";
import type { WatchHub } from "./watches/watch-hub.ts";

/** The parts of a node that are notified of events. */
export interface Parts {
  readonly administration: Administration;
  readonly agreement: StateAgreement;
  readonly autopilot: Autopilot;
  readonly leaderlessWatches: LeaderlessWatches;
  readonly decommission: Decommission;
  readonly disk: DiskSpace;
  readonly diskStall: DiskStall;
  readonly files: DataFiles;
  readonly leadership: LeaderTracker;
  readonly leases: Lessor;
  readonly maintenance: Maintenance;
  readonly membership: ConfigurationFollower;
  readonly memory: MemorySpace;
  readonly preference: LeaderPreference;
  readonly proposals: Proposals;
  readonly publisher: MemberPublisher;
  readonly readiness: Readiness;
  readonly reads: Reads;
  readonly repairs: FileRepairs;
  readonly revisionWaits: RevisionWaits;
  readonly lowSpace: LowSpaceControl;
  readonly lowSpaceHandOver: LowSpaceHandOver;
  readonly survey: LinkSurvey;
  readonly badLinkWarning: BadLinkWarning;
  readonly watches: WatchHub;
  readonly applyBarrier: ApplyBarrier;
}

/**
 * The parts that have a method for an event, in the order in which they are notified. Leaving out a part that
 * has the method is a compile error.
 */
type Listeners<Event extends keyof PartEvents> = {
  readonly [Name in keyof Parts as Parts[Name] extends Pick<PartEvents, Event> ? Name : never]: Pick<
    PartEvents,
    Event
  >;
};

/** Notifies the parts that handle an event, in the order written here. */
export function orderOf(parts: Parts): PartEvents {
  const { administration, agreement, autopilot, leaderlessWatches, decommission } = parts;
  const { disk, files, leadership, leases, maintenance, repairs } = parts;
  const { membership, memory, preference, proposals, publisher, readiness, reads, revisionWaits } = parts;
  const { diskStall, lowSpace, lowSpaceHandOver, survey, badLinkWarning, watches, applyBarrier } = parts;

  const applied = inOrder<"applied">({
    agreement,
    // Before the proposals: callers that proposed a lease command rely on the lessor having seen it.
    leases,
    proposals,
    reads,
    revisionWaits,
    // Before administration: a removed node durably records its removal before reporting it.
    membership,
    administration,
  });

  const installed = inOrder<"installed">({
    // First: a node that is too old for the new state must not serve from it.
    publisher,
    // Must come next, while the watch hub still knows the last revision delivered to the watches.
    watches,
    agreement,
    proposals,
    reads,
    revisionWaits,
    membership,
    administration,
  });

  const leaderChanged = inOrder<"leaderChanged">({
    reads,
    // Must precede `proposals`, so that the lessor is already stopped and ignores the failure of its
    // proposals from the previous term.
    leases,
    lowSpace,
    badLinkWarning,
    preference,
    autopilot,
    maintenance,
    publisher,
    proposals,
    administration,
    // Last: it sends a read to the new leader at once, which must not be failed together with the older
    // reads.
    readiness,
  });

  const leaderUnreachable = inOrder<"leaderUnreachable">({ proposals, reads, leases, readiness });

  const tick = inOrder<"tick">({
    reads,
    leases,
    proposals,
    administration,
    agreement,
    revisionWaits,
    leaderlessWatches,
    leadership,
    readiness,
    watches,
    disk,
    memory,
    repairs,
    files,
    diskStall,
    // Must precede `preference`: a leadership transfer for low space is urgent, while one to a
    // higher-priority node can wait.
    lowSpaceHandOver,
    survey,
    badLinkWarning,
    preference,
    autopilot,
    // Must follow the components that fail timed-out requests, because it may write the state to disk, which
    // is slow.
    maintenance,
    publisher,
  });

  const stop = inOrder<"stop">({
    decommission,
    // Before the others: unsent mutations were certainly not applied, and fail with an error that says so.
    proposals,
    reads,
    leases,
    administration,
    revisionWaits,
    applyBarrier,
    watches,
  });

  return {
    applied(entry) {
      for (const part of applied) part.applied(entry);
    },
    installed(state) {
      for (const part of installed) part.installed(state);
    },
    leaderChanged() {
      for (const part of leaderChanged) part.leaderChanged();
    },
    leaderUnreachable() {
      for (const part of leaderUnreachable) part.leaderUnreachable();
    },
    tick(nowMs, ticks) {
      for (const part of tick) part.tick(nowMs, ticks);
    },
    stop() {
      for (const part of stop) part.stop();
    },
  };
}

function inOrder<Event extends keyof PartEvents>(
  listeners: Listeners<Event>,
): readonly Pick<PartEvents, Event>[] {
  return Object.values(listeners);
}
