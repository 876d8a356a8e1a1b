import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import { certificateExpiry } from "@quorate/common/health/certificate-checks";
import type { Finding, Severity } from "@quorate/common/health/finding";
import {
  blockedEventLoop,
  diskAndMemory,
  droppedLogLines,
  exposedConsole,
  lostFiles,
  stalledReads,
} from "@quorate/common/health/node-checks";
import type { TlsOptions } from "@quorate/sdk";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";

/** The timeout for a node's response, in milliseconds. */
const TIMEOUT_MS = 5_000;

interface HttpResponse {
  readonly status: number;
  readonly text: string;
}

/** Checks a node through its HTTP port: readiness, and metrics that show a resource shortage. */
export async function httpFindings(url: URL, tls: TlsOptions | undefined): Promise<Finding[]> {
  const found = (severity: Severity, check: string, problem: string, advice: string): Finding => {
    return { severity, check, node: url.host, problem, advice };
  };
  let ready: HttpResponse;
  let metrics: HttpResponse;
  try {
    ready = await get(new URL("/readyz", url), tls);
    metrics = await get(new URL("/metrics", url), tls);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return [
      found(
        ...(["wrong", "reachable", `it does not respond: ${reason}`] as const),
        "The last lines of its log say why it exited. Also check that this is its --http-listen address (default: 127.0.0.1:7402).",
      ),
    ];
  }
  const reason = /"reason":"([^"\\\p{Cc}]*)"/u.exec(ready.text)?.[1];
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
  // Only notes, because a counter does not tell whether the condition has passed. Older nodes have neither.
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

function get(url: URL, tls: TlsOptions | undefined): Promise<HttpResponse> {
  const { ca, cert, key, serverName } = tls ?? {};
  // TLS does not allow a client to send an IP address as the server's name.
  const servername = serverName !== undefined && isIP(serverName) === 0 ? serverName : undefined;
  const pem = { ca, cert, key, servername };
  const verify = (host: string, certificate: PeerCertificate) =>
    checkServerIdentity(serverName ?? host, certificate);
  // Omit unset TLS options: with an empty CA, no certificate would be trusted.
  const given = Object.entries(pem).filter(([, value]) => value !== undefined);
  const secured = Object.fromEntries(
    given.map(([name, value]) => [name, typeof value === "string" ? value : Buffer.from(value ?? "")]),
  );
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const request =
      url.protocol === "https:"
        ? httpsRequest(url, { ...secured, checkServerIdentity: verify, signal })
        : httpRequest(url, { signal });
    request.once("error", reject);
    request.once("response", (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (part: string) => {
        text += part;
      });
      response.once("error", reject);
      response.once("end", () => resolve({ status: response.statusCode ?? 0, text }));
    });
    request.end();
  });
}
