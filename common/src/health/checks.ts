import { clusterFindings } from "./cluster-checks.ts";
import { type Finding, worstFirst } from "./finding.ts";
import { linkFindings } from "./link-checks.ts";
import { nodeFindings } from "./node-checks.ts";
import type { ClusterSurvey } from "./survey.ts";

/** Runs the health checks of `quorate doctor` and the console. Returns the most severe findings first. */
export function checkHealth(survey: ClusterSurvey): Finding[] {
  return worstFirst([...clusterFindings(survey), ...nodeFindings(survey), ...linkFindings(survey)]);
}
