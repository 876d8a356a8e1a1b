import { hostname } from "node:os";
import { basename } from "node:path";

/** Self-reported information about the process that opened a session. */
export interface ClientInfo {
  /** The host name. */
  readonly host: string;
  /** Its process ID; 0 if unknown. */
  readonly pid: number;
  /** The name of the application. */
  readonly application: string;
}

/** Describes this process. */
export function ownClientInfo(applicationName: string | undefined): ClientInfo {
  const application =
    applicationName ?? (process.env.npm_package_name || basename(process.argv[1] ?? "node"));
  return { host: hostname(), pid: process.pid, application };
}
