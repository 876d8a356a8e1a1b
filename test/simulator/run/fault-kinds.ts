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
 * All kinds of faults. Upgrades only occur where nodes start with an older version, hanging nodes only
 * without other faults, and long partitions of a minority only with few others. Low disk space, connection
 * resets and narrow links are drawn separately. The last four occur only among containers.
 */
export const faultKinds = [
  ...swarmFaultKinds,
  "upgrade",
  "hang",
  "minority",
  "lowSpace",
  "reset",
  "narrow",
  "reusedAddress",
  "slowDns",
  "lostVolume",
  "namesake",
] as const;

export type FaultKind = (typeof faultKinds)[number];
