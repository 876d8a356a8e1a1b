import { expect, it } from "vitest";
import { faultKinds } from "./fault-kinds.ts";
import { drawOptions } from "./options.ts";
import { ThemeFloors } from "./theme-floors.ts";

const everyFault = Object.fromEntries(
  [...faultKinds, "messageLoss", "messageDuplication", "messageReordering", "messageReplay"].map((kind) => [
    kind,
    1,
  ]),
);
const enough = {
  operationsOk: 100,
  elections: 5,
  watchEventsSynthesized: 1,
  watchMarks: 1,
  copiesSeen: 1,
  nodesUnheard: 1,
  nodesStalled: 1,
  framesRead: 1,
  membersReplaced: 1,
  leadersRotated: 1,
  leasesRenewedTogether: 1,
  ttlsExpired: 1,
  ttlsEndedWithKeys: 1,
  ttlsRenewed: 1,
  changesTimed: 1,
  leasesRenewedOverdue: 1,
  lockWaitsFenced: 1,
  etcdGranted: 1,
  sharedGranted: 1,
  instancesRestored: 1,
  transactions: 1,
  partitionsTaken: 1,
  messagesRedelivered: 1,
  jobsBegun: 1,
  roundsEnded: 1,
  idsTaken: 1,
  proclamations: 1,
  calmOperations: 1,
  progressDue: 1,
  accessAllowed: 1,
  accessDenied: 1,
  watchesRevoked: 1,
};
const elections = drawOptions(1, { theme: "elections" });
const watchers = drawOptions(2, { theme: "watchers" });

it("reports a simulation scenario with less than the required minimum of activity", () => {
  const floors = new ThemeFloors();
  for (let seed = 0; seed < 20; seed++) {
    floors.add({ options: elections, counts: enough, faults: {} });
    floors.add({ options: watchers, counts: { operationsOk: 100 }, faults: {} });
  }
  expect(floors.missedFloors()).toEqual([
    "only 0.00 elections a seed of the theme watchers, at least 1.5 are wanted",
  ]);
});

it("reports fault kinds and rare events that never occurred in many seeds", () => {
  const floors = new ThemeFloors();
  const { diskStall: _, ...others } = everyFault;
  for (let seed = 0; seed < 299; seed++) floors.add({ options: elections, counts: enough, faults: others });
  expect(floors.missedFloors()).toEqual([]);
  floors.add({ options: elections, counts: enough, faults: others });
  expect(floors.missedFloors()).toEqual(["no diskStall in 300 seeds"]);
  const unmarked = new ThemeFloors();
  const { watchMarks: __, ...counts } = enough;
  for (let seed = 0; seed < 300; seed++) unmarked.add({ options: elections, counts, faults: everyFault });
  expect(unmarked.missedFloors()).toEqual(["no watchMarks in 300 seeds"]);
  floors.add({ options: elections, counts: enough, faults: everyFault });
  expect(floors.missedFloors()).toEqual([]);
});

it("requires the rarest events only after a thousand seeds", () => {
  const floors = new ThemeFloors();
  const { leasesRenewedOverdue: _, ...counts } = enough;
  for (let seed = 0; seed < 999; seed++) floors.add({ options: elections, counts, faults: everyFault });
  expect(floors.missedFloors()).toEqual([]);
  floors.add({ options: elections, counts, faults: everyFault });
  expect(floors.missedFloors()).toEqual(["no leasesRenewedOverdue in 1000 seeds"]);
});
