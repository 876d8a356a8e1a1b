import { isLoopbackHost } from "#common/loopback";
import type { GuardSettings } from "./guard.ts";

/** What the console permits: everything, only reading, or nothing. */
export type ConsoleMode = "on" | "read-only" | "off";

/** The options that decide who can reach the console. */
interface ExposureOptions {
  readonly console: ConsoleMode;
  readonly insecure: boolean;
  readonly httpListen: { readonly host: string };
  readonly clientListen: { readonly host: string };
  readonly httpTlsCa: string;
  readonly clientTlsCa: string;
}

/**
 * Returns the client port's access restrictions, which the console also enforces while authentication is off.
 */
export function clientRestrictions(
  options: ExposureOptions,
): Pick<GuardSettings, "clientsNeedCertificates" | "clientsAreLocal"> {
  return {
    clientsNeedCertificates: options.clientTlsCa !== "" && options.httpTlsCa === "",
    clientsAreLocal: isLoopbackHost(options.clientListen.host),
  };
}

/** Whether other machines can read keys on the HTTP port without a token or a certificate. */
export function exposesKeys(options: ExposureOptions, isAuthenticationOn: boolean): boolean {
  if (!options.insecure || options.console === "off" || isAuthenticationOn || options.httpTlsCa !== "")
    return false;
  const { clientsNeedCertificates, clientsAreLocal } = clientRestrictions(options);
  return !clientsNeedCertificates && !clientsAreLocal && !isLoopbackHost(options.httpListen.host);
}
