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
  const { npm_package_name: npmName, pm_exec_path: pm2Script } = process.env;
  // Under PM2, `argv` names PM2's own wrapper instead of the application's script.
  const application = applicationName ?? (npmName || basename(pm2Script ?? process.argv[1] ?? "node"));
  return { host: hostname(), pid: process.pid, application };
}
