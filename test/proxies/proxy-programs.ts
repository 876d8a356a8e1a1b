import { existsSync } from "node:fs";
import { isInstalled } from "../etcd/ecosystem/programs.ts";

type ProxyName = "nginx" | "haproxy";

/** Returns the proxy's command, if it is installed. Debian has /usr/sbin only on the PATH of root. */
export function proxyProgram(name: ProxyName): string | undefined {
  return isInstalled(name) ? name : [`/usr/sbin/${name}`].find(existsSync);
}
