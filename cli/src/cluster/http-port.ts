// Requests to a node's HTTP port.
import { request as httpRequest } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import type { TlsOptions } from "#sdk";

/** The most characters to read. A node's metrics are far shorter, but another program may have the port. */
const TEXT_LENGTH_MAX = 16 * 1024 * 1024;

export interface HttpResponse {
  /** The URL that responded. */
  readonly url: URL;
  readonly status: number;
  readonly text: string;
}

/** The server speaks HTTPS at `url`, but its certificate cannot be verified. */
export class RejectedCertificate extends Error {
  readonly url: URL;

  constructor(url: URL, reason: string, cause: unknown) {
    super(`the server's certificate was rejected: ${reason}`, { cause });
    this.url = url;
  }
}

/**
 * Like {@link get}, but also tries HTTPS for an http URL. The reverse never happens. If neither responds,
 * it rejects with a {@link RejectedCertificate}, or else with the first error.
 */
export async function getWithUpgrade(
  url: URL,
  tls: TlsOptions | undefined,
  timeoutMs: number,
): Promise<HttpResponse> {
  try {
    return await get(url, tls, timeoutMs);
  } catch (error) {
    // A port with TLS closes a plain connection. Any other failure would just be repeated.
    if (url.protocol === "https:" || !isReset(error)) throw error;
    const secure = new URL(`https://${url.hostname}:${url.port || 80}${url.pathname}`);
    return await get(secure, tls, timeoutMs).catch((second: unknown) => {
      throw second instanceof RejectedCertificate ? second : error;
    });
  }
}

/** Sends a GET request without a token. Rejects with a {@link RejectedCertificate}, or a network error. */
export function get(url: URL, tls: TlsOptions | undefined, timeoutMs: number): Promise<HttpResponse> {
  const { ca, cert, key, serverName } = tls ?? {};
  // TLS does not allow a client to send an IP address as the server's name.
  const servername = serverName !== undefined && isIP(serverName) === 0 ? serverName : undefined;
  const verify = (host: string, certificate: PeerCertificate): Error | undefined => {
    const mismatch = checkServerIdentity(serverName ?? host, certificate);
    if (mismatch !== undefined) mismatch.message += ` (it was issued to ${certificate.subject?.CN})`;
    return mismatch;
  };
  // Omit unset TLS options: with an empty CA, no certificate would be trusted.
  const given = Object.entries({ ca, cert, key, servername }).filter(([, value]) => value !== undefined);
  const secured = Object.fromEntries(
    given.map(([name, value]) => [name, typeof value === "string" ? value : Buffer.from(value ?? "")]),
  );
  return send(url, { ...secured, checkServerIdentity: verify }, timeoutMs);
}

/** Returns only the status of a GET request, for which it neither verifies nor presents a certificate. */
export async function unverifiedStatus(url: URL, timeoutMs: number): Promise<number> {
  return (await send(url, { rejectUnauthorized: false }, timeoutMs)).status;
}

/** The reason in a response from `/readyz`, if the node reveals it. */
export function readinessReason({ text }: HttpResponse): string | undefined {
  try {
    const { reason } = JSON.parse(text);
    return typeof reason === "string" ? reason : undefined;
  } catch {
    return undefined;
  }
}

function send(url: URL, secured: RequestOptions, timeoutMs: number): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const options = { signal: AbortSignal.timeout(timeoutMs), agent: false };
    const request =
      url.protocol === "https:" ? httpsRequest(url, { ...secured, ...options }) : httpRequest(url, options);
    request.on("error", (error) => {
      const isRejected = Boolean(Reflect.get(request.socket ?? {}, "authorizationError"));
      const wasChecked = secured.rejectUnauthorized !== false;
      reject(isRejected && wasChecked ? new RejectedCertificate(url, error.message, error) : error);
    });
    request.once("response", (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (part: string) => {
        text += part;
        if (text.length > TEXT_LENGTH_MAX) request.destroy(new Error("the response is too long"));
      });
      response.once("error", reject);
      response.once("end", () => resolve({ url, status: response.statusCode ?? 0, text }));
    });
    request.end();
  });
}

function isReset(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ECONNRESET";
}
