import type { JsonObject } from "@bufbuild/protobuf";
import { jobNotes, jobProblems, readJob } from "#common/health/jobs";
import { jobOfRecord, jobRequestPath } from "#common/recipes/job-record";
import type { Finder } from "./finder.ts";
import { objectIn } from "./json-request.ts";

/** Finds the scheduled jobs, each with what needs attention by this node's clock. */
export async function jobs(finder: Finder): Promise<JsonObject[]> {
  return await finder.each(await finder.find(jobOfRecord), async (path) => {
    const job = await readJob(finder.store, path);
    if (job === undefined) return undefined;
    const described = {
      ...job,
      path,
      mayRun: job.processes > 0 && finder.mayUse("write", jobRequestPath(path)),
      problems: jobProblems(job, Date.now()),
      notes: jobNotes(job, Date.now()),
    };
    // A JSON value has no undefined fields.
    return objectIn(JSON.parse(JSON.stringify(described)));
  });
}
