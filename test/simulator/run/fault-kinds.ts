/** The kinds of faults that can occur in any run. */
export const swarmFaultKinds = [
  "kill",
  "power",
  "pause",
  "partition",
  "isolateLeader",
  "newLeader",
  "oneWay",
  "oneConnection",
  "halfOpen",
  "slowLink",
  "congestion",
  "diskCrash",
  "diskError",
  "diskFull",
  "diskStall",
  "clockRate",
  "wallJump",
  "transfer",
  "membership",
  "move",
  "contestedRemoval",
  "wipe",
  "copy",
  "bitRot",
  "clientPause",
  "clientKill",
  "slowReader",
  "stop",
] as const;

/**
 * All fault kinds. Upgrades occur only in runs that start with an older version, node hangs only in runs
 * without other faults, and lasting outages and minority partitions only in runs with few other faults. Low
 * disk space, connection resets and links that drop large writes are selected separately. The kinds from
 * `reusedAddress` on occur only in runs that simulate containers.
 */
export const faultKinds = [
  ...swarmFaultKinds,
  "upgrade",
  "hang",
  "minority",
  "outage",
  "lowSpace",
  "reset",
  "narrow",
  "reusedAddress",
  "slowDns",
  "lostVolume",
  "namesake",
  "clonedCluster",
  "clonedMember",
  "rollback",
] as const;

export type FaultKind = (typeof faultKinds)[number];
