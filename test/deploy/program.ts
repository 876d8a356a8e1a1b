import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/** Minimum minor version of kubectl 1.x. The manifests require at least this Kubernetes version. */
export const KUBECTL_MINOR_MIN = 27;
/** The first systemd version that can analyze a unit without installing it. */
export const SYSTEMD_MIN = 250;

/** Resolves a path relative to `deploy`. */
export function deployed(path: string): string {
  return fileURLToPath(new URL(`../../deploy/${path}`, import.meta.url));
}

/**
 * Runs a program and returns its output, or undefined if it is not installed.
 * @throws Error with the output if the program fails.
 */
export function outputOf(program: string, args: readonly string[], input?: string): string | undefined {
  const { error, status, stdout, stderr } = spawnSync(program, args, { encoding: "utf8", input });
  if (error !== undefined && "code" in error && error.code === "ENOENT") return undefined;
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`${program} ${args.join(" ")}: exit code ${status}\n${stdout}${stderr}`);
  return stdout;
}

/** Whether a recent enough kubectl is installed. */
export function hasKubectl(): boolean {
  const version = outputOf("kubectl", ["version", "--client", "--output=json"]) ?? "";
  return Number(/"minor": "(\d+)/.exec(version)?.[1] ?? 0) >= KUBECTL_MINOR_MIN;
}

/** Whether a recent enough systemd-analyze is installed. */
export function hasSystemdAnalyze(): boolean {
  return Number(outputOf("systemd-analyze", ["--version"])?.match(/\d+/)?.[0] ?? 0) >= SYSTEMD_MIN;
}
