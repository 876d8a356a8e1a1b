import type { JsonObject } from "@bufbuild/protobuf";
import { findJobs, jobNotes, jobProblems } from "@quorate/common/health/jobs";
import { type Reader, valueText } from "./console-client.js";
import { objectIn, textIn } from "./json-request.js";

/** The limits of one response. The page asks again every few seconds. */
const searchLimits = { requestsMax: 100, foundMax: 1_000 };

/** Finds the scheduled jobs at and below `path`, each with what needs attention by this node's clock. */
export async function jobs(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const { found, isAll } = await findJobs(
    {
      list: (path, options) => reader.list(path, { ...options, uncounted: true }),
      async text(path, revision) {
        const entry = await reader.get(path, { revision });
        return entry && valueText(entry);
      },
    },
    [textIn(request.path, "path") || "/"],
    searchLimits,
  );
  const described = found.map((job) => ({
    ...job,
    path: job.key,
    problems: jobProblems(job, Date.now()),
    notes: jobNotes(job),
  }));
  // A JSON value has no undefined fields.
  return objectIn(JSON.parse(JSON.stringify({ found: described, isAll })));
}
