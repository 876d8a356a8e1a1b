import type { Node } from "../node/node.js";

/** What the APIs may use of a node directly. State and commands are reached only through `Operations`. */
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
  | "progress"
  | "logWrites"
  | "memberEndpoints"
  | "memberList"
  | "memory"
  | "name"
  | "onLeadershipChange"
  | "onStop"
  | "readiness"
  | "status"
> & { readonly watches: Pick<Node["watches"], "count"> };
