import { reword } from "./callers.ts";
import { QuorateError } from "./quorate-error.ts";

/** The name of a request at the start of a message. */
const requestName =
  /^(?:get|list|put|delete|txn|transact|stat|lease|grantLease|revoke|revokeLease|keepLeaseAlive|leaseStatus|history): /;

/**
 * Settles like `work`, the requests that the SDK makes for the public call `name`. An error that names one of
 * those requests names that call instead. `work` must not run a function of the application, whose errors
 * name its own calls.
 */
export function inCall<Result>(name: string, work: Promise<Result>): Promise<Result> {
  return work.catch((error: unknown) => {
    if (!(error instanceof QuorateError)) throw error;
    const [request] = requestName.exec(error.message) ?? [];
    if (request !== undefined) {
      // The message may quote its cause, which names the request again.
      reword(error, `${name}: ${error.message.slice(request.length).replace(`: ${request}`, ": ")}`);
    }
    throw error;
  });
}
