import type { JsonObject } from "@bufbuild/protobuf";
import { type JobReader, jobNotes, jobProblems, readJob } from "@quorate/common/health/jobs";
import { jobOfRecord } from "@quorate/common/recipes/job-record";
import { valueText } from "./console-client.js";
import type { Finder } from "./finder.js";
import { objectIn } from "./json-request.js";

/** Finds the scheduled jobs, each with what needs attention by this node's clock. */
export async function jobs(finder: Finder): Promise<JsonObject[]> {
  const reader: JobReader = {
    list: finder.list,
    async text(path, revision) {
      const entry = await finder.reader.get(path, { revision });
      return entry && valueText(entry);
    },
  };
  return await finder.each(await finder.find(jobOfRecord), async (path) => {
    const job = await readJob(reader, path);
    if (job === undefined) return undefined;
    const described = {
      ...job,
      path,
      problems: jobProblems(job, Date.now()),
      notes: jobNotes(job, Date.now()),
    };
    // A JSON value has no undefined fields.
    return objectIn(JSON.parse(JSON.stringify(described)));
  });
}
