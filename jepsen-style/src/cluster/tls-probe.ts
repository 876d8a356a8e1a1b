import { connect as connectHttp2 } from "node:http2";
import { connect as connectTcp, isIP } from "node:net";
import { type ConnectionOptions, connect as connectTls, TLSSocket } from "node:tls";
import { hostOf, portOf } from "#common/address";
import { expectedServer } from "#proto";
import type { Credentials } from "./security.ts";

/** What a port makes of a client's TLS settings; `plaintext` if the client uses TLS and the port does not. */
type Reception = "accepted" | "rejected" | "plaintext" | "unknown";

/**
 * Finds out whether a port accepts a client's TLS settings, or their absence. The result is `unknown` if the
 * port does not respond within `timeoutMs`, or just closes the connection after the handshake: a server that
 * rejects a certificate may do that, but so does a proxy whose server is starting. Sends no request or token.
 */
export async function probeTls(
  endpoint: string,
  tls: Credentials["tls"],
  timeoutMs: number,
): Promise<Reception> {
  const address = { host: hostOf(endpoint), port: portOf(endpoint) };
  // This comes first, so that a server that starts between the two connections does not seem to reject.
  const protocol = await protocolAt(address, timeoutMs);
  const secure = tls ? { ...address, ...optionsOf(endpoint, typeof tls === "object" ? tls : {}) } : undefined;
  if (protocol === "plaintext" && secure !== undefined) return "plaintext";
  if (protocol === "tls" && secure === undefined) return "rejected";
  const socket = secure === undefined ? connectTcp(address) : connectTls(secure);
  const session = connectHttp2("http://quorate", { createConnection: () => socket });
  return await new Promise<Reception>((resolve) => {
    const failed = (error: NodeJS.ErrnoException): void => {
      const isUntrusted = socket instanceof TLSSocket && Boolean(socket.authorizationError);
      resolve(isUntrusted || isAlert(error) ? "rejected" : "unknown");
    };
    socket.on("error", failed).on("close", () => resolve("unknown"));
    session.on("error", failed).on("remoteSettings", () => resolve("accepted"));
    setTimeout(resolve, timeoutMs, "unknown").unref();
  }).finally(() => {
    session.destroy();
    socket.destroy();
  });
}

/** Whether a port speaks TLS, whatever its certificate; undefined if its response does not show that. */
function protocolAt(address: ConnectionOptions, timeoutMs: number): Promise<"tls" | "plaintext" | undefined> {
  const socket = connectTls({ ...address, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
  return new Promise<"tls" | "plaintext" | undefined>((resolve) => {
    socket.on("secureConnect", () => resolve("tls"));
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ERR_SSL_WRONG_VERSION_NUMBER") resolve("plaintext");
      else resolve(isAlert(error) ? "tls" : undefined);
    });
    setTimeout(resolve, timeoutMs, undefined).unref();
  }).finally(() => socket.destroy());
}

function isAlert({ code = "" }: NodeJS.ErrnoException): boolean {
  return code.includes("_ALERT_");
}

function optionsOf(
  endpoint: string,
  { ca, cert, key, serverName }: Extract<Credentials["tls"], object>,
): ConnectionOptions {
  const name = serverName ?? hostOf(endpoint);
  const pem = (text: string | Uint8Array | undefined) => (text === undefined ? undefined : Buffer.from(text));
  return {
    ca: pem(ca),
    cert: pem(cert),
    key: pem(key),
    ALPNProtocols: ["h2"],
    ...(isIP(name) === 0 && { servername: name }),
    ...expectedServer(name).verify,
  };
}
