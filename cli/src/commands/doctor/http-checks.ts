import { certificateExpiry, rejectedCertificateAdvice } from "#common/health/certificate-checks";
import type { Finding, Severity } from "#common/health/finding";
import {
  blockedEventLoop,
  diskAndMemory,
  droppedLogLines,
  exposedConsole,
  lostFiles,
  stalledReads,
} from "#common/health/node-checks";
import type { TlsOptions } from "#sdk";
import { get, getWithUpgrade, type HttpResponse, readinessReason } from "../../cluster/http-port.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The timeout for a node's response, in milliseconds. */
const TIMEOUT_MS = 5_000;

/** Checks a node through its HTTP port: readiness, and metrics that show a resource shortage. */
export async function httpFindings(url: URL, tls: TlsOptions | undefined): Promise<Finding[]> {
  const found = (severity: Severity, check: string, problem: string, advice: string): Finding => {
    return { severity, check, node: url.host, problem, advice };
  };
  let ready: HttpResponse;
  let metrics: HttpResponse;
  try {
    ready = await getWithUpgrade(new URL("/readyz", url), tls, TIMEOUT_MS);
    metrics = await get(new URL("/metrics", ready.url), tls, TIMEOUT_MS);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return [
      found(
        ...(["wrong", "reachable", `it does not respond: ${reason}`] as const),
        rejectedCertificateAdvice(reason) ??
          "If it has exited, the last lines of its log say why. Also check that this is its --http-listen address (default: 127.0.0.1:7402).",
      ),
    ];
  }
  const reason = readinessReason(ready);
  const why = reason === undefined ? "" : `: ${reason}`;
  if (ready.status === 404) {
    throw new CommandFailure(exitCode.usage, `${url.href} is not the HTTP port of a node: see --http-listen`);
  }
  const findings =
    ready.status === 200
      ? []
      : [
          found(
            ...(["wrong", "ready", `it is not ready${why}`] as const),
            "Do not restart it for this reason: it may be waiting for a majority of the nodes. `quorate doctor` without a URL checks all of them.",
          ),
        ];
  if (metrics.status !== 200) {
    const problem = `its metrics cannot be read (${metrics.status})`;
    return [
      ...findings,
      found(
        ...(["note", "metrics", problem] as const),
        "It may still be starting, or require a client certificate that is valid and not revoked: pass --tls-cert and --tls-key.",
      ),
    ];
  }
  const metric = (name: string): number => Number(new RegExp(`^${name} (.*)$`, "m").exec(metrics.text)?.[1]);
  const [diskLow, memoryLow] = [metric("quorate_disk_low") === 1, metric("quorate_memory_low") === 1];
  const problems = diskAndMemory(undefined, { diskLow, memoryLow });
  if (metric("quorate_console_exposed") === 1) problems.push(exposedConsole);
  if (metric("quorate_data_files_lost") === 1) problems.push(lostFiles);
  // Only notes, because a counter does not tell whether the condition has passed.
  const sinceStart = [
    ...stalledReads(metric("quorate_response_memory_stalls_total") || 0),
    ...droppedLogLines(metric("quorate_log_lines_dropped_total") || 0),
  ];
  for (const each of sinceStart)
    problems.push({ ...each, severity: "note", problem: `since its start, ${each.problem}` });
  for (const [, port = "", left] of metrics.text.matchAll(
    /^quorate_certificate_expiry_seconds\{port="(\w+)"\} (.*)$/gm,
  )) {
    problems.push(...certificateExpiry(port, Number(left) * 1_000));
  }
  const turns = metrics.text.matchAll(/^quorate_longest_turn_seconds\{cause="(\w+)"\} (.*)$/gm);
  const longest = Array.from(turns, ([, cause = "", seconds]) => ({ cause, cpuMs: Number(seconds) * 1_000 }));
  problems.push(...blockedEventLoop(longest));
  return [...findings, ...problems.map((problem) => ({ ...problem, node: url.host }))];
}
