import { clusterFindings } from "./cluster-checks.js";
import { type Finding, worstFirst } from "./finding.js";
import { linkFindings } from "./link-checks.js";
import { nodeFindings } from "./node-checks.js";
import type { ClusterSurvey } from "./survey.js";

/** Runs the health checks of `quorate doctor` and the console. Returns the most severe findings first. */
export function checkHealth(survey: ClusterSurvey): Finding[] {
  return worstFirst([...clusterFindings(survey), ...nodeFindings(survey), ...linkFindings(survey)]);
}
