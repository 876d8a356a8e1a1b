import { processWide } from "../../process/process-wide.ts";

/** The last success of a job, as far as one call of `everyCron` knows. */
export interface JobSuccess {
  readonly key: string;
  /** The Unix time of its end, in milliseconds; undefined until the call knows of one. */
  endedAtMs: number | undefined;
}

/** Has an element for each running call of `everyCron` in this process. `instrument` reports them. */
export const jobSuccesses = processWide("job-successes", new Set<JobSuccess>());
