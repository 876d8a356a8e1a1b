import { createSecureContext } from "node:tls";
import { type ChannelCredentials, type ClientOptions, credentials } from "@grpc/grpc-js";
import { hostOf } from "#common/address";
import { isLoopbackHost } from "#common/loopback";
import { expectedServer, renewingCredentials } from "#proto";
import { bearerInterceptor, type TokenSource } from "./bearer.ts";
import type { TlsSource } from "./tls-source.ts";

/** Keeps the header short. Nodes keep no more of a name. */
const APPLICATION_CHARACTERS_MAX = 128;

/** The gRPC credentials and options for a channel to an endpoint. */
export interface ChannelSettings {
  readonly credentials: ChannelCredentials;
  readonly options: Partial<ClientOptions>;
  readonly tls?: TlsSource;
}

/** How a client protects its connections, and where it may therefore send secrets. */
export interface ChannelSecurity {
  settings(endpoint: string): ChannelSettings;
  /** Whether a token or password may be exchanged with the endpoint. */
  allowsSecrets(endpoint: string): boolean;
  /** Whether the client may connect to the endpoint. If it has a token, every call carries a secret. */
  allowsConnection(endpoint: string): boolean;
}

/**
 * Creates the channel security. Without `tls`, connections are plaintext, and secrets stay on this machine
 * unless the application has turned TLS off with `false`. Every call names the `application`, if given.
 */
export function channelSecurity(
  tls: TlsSource | false | undefined,
  tokens?: TokenSource,
  application?: string,
): ChannelSecurity {
  const options = {
    ...(tokens !== undefined && { interceptors: [bearerInterceptor(tokens)] }),
    ...(application && { "grpc.primary_user_agent": userAgentOf(application) }),
  };
  const allowsSecrets = (endpoint: string): boolean => tls !== undefined || isLoopbackHost(hostOf(endpoint));
  return {
    settings: tls ? encrypted(tls, options) : plaintext(options),
    allowsSecrets,
    allowsConnection: (endpoint) => tokens === undefined || allowsSecrets(endpoint),
  };
}

/** Says why secrets are not exchanged with these endpoints, and what to do. */
export function plaintextRefusal(endpoints: readonly string[]): string {
  return `${endpoints.join(", ")}: tokens and passwords are not exchanged with another machine without TLS; configure TLS or, if the network is protected in another way, turn it off with \`tls: false\` in the SDK or \`--tls off\` on the command line`;
}

function userAgentOf(application: string): string {
  return encodeURIComponent(application.slice(0, APPLICATION_CHARACTERS_MAX).toWellFormed());
}

function plaintext(options: ChannelSettings["options"]): ChannelSecurity["settings"] {
  const settings = { credentials: credentials.createInsecure(), options };
  return () => settings;
}

function encrypted(tls: TlsSource, options: ChannelSettings["options"]): ChannelSecurity["settings"] {
  // No connection uses this context, so it need not load the public CAs, which is slow.
  const base = credentials.createFromSecureContext(createSecureContext({ ca: [] }));
  return (endpoint) => ({
    tls,
    options,
    credentials: renewingCredentials(base, async () => {
      const current = await tls.current();
      const { verify, options } = expectedServer(current.options.serverName ?? hostOf(endpoint));
      return { credentials: credentials.createFromSecureContext(current.context, verify), options };
    }),
  });
}
