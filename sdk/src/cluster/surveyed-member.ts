import type { SurveyedMember as SurveyedMemberMessage } from "#proto";
import type { CallOptions } from "../process/call-options.ts";
import { type Member, memberOf } from "./member.ts";
import { type NodeReport, nodeReport } from "./node-report.ts";
import { type NodeStatus, nodeStatus } from "./node-status.ts";

/** Options of `survey`. */
export interface SurveyOptions extends CallOptions {
  /** Also return the members' reports, if the caller may read them. */
  readonly detailed?: boolean;
}

/** A member, and what it has told the node that made a survey. */
export interface SurveyedMember extends Member {
  /** Undefined if the member has not responded. */
  readonly status: NodeStatus | undefined;
  /** Defined only with `detailed`. */
  readonly report: NodeReport | undefined;
  /** Why the member has not responded; undefined if it has, or if the node has not tried to reach it. */
  readonly problem: string | undefined;
}

/** Converts a member of a survey from a response. */
export function surveyedMember(message: SurveyedMemberMessage): SurveyedMember {
  const { member, status, report, problem, unknown } = message;
  return {
    ...memberOf(member),
    status: status && nodeStatus(status),
    report: report && nodeReport(report),
    problem: problem === "" || unknown ? undefined : problem,
  };
}
