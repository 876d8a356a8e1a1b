import type { Node } from "../node/node.ts";

/**
 * The part of a node that the APIs may use directly. State and commands are accessible only through
 * `Operations`.
 */
export type NodeInfo = Pick<
  Node,
  | "disk"
  | "isLearner"
  | "leader"
  | "leaderEndpoint"
  | "leaderlessMs"
  | "leadership"
  | "linkProblems"
  | "logPendingMs"
  | "stateProgress"
  | "logWriteTimes"
  | "memberEndpoints"
  | "valueBytesMax"
  | "memberList"
  | "memory"
  | "name"
  | "onLeadershipChange"
  | "onStop"
  | "readiness"
  | "hasConflict"
  | "hasLostFiles"
  | "status"
> & { readonly watches: Pick<Node["watches"], "count"> };
