import { fetchToken, PasswordLogin } from "../auth/password-login.js";
import { Connections } from "../connection/connections.js";
import type { TokenSource } from "../endpoints/bearer.js";
import { channelSecurity } from "../endpoints/channel-security.js";
import { EndpointPool } from "../endpoints/endpoint-pool.js";
import { HistoryBinding } from "../endpoints/history-binding.js";
import { TlsSource } from "../endpoints/tls-source.js";
import { withCallers } from "../errors/callers.js";
import { type ConnectOptions, resolveOptions } from "../options/options.js";
import { SessionSuccession } from "../session/session-succession.js";
import { connectCall } from "./arguments.js";
import { type ClientSetup, QuorateClient } from "./client.js";
import { CredentialCheck } from "./credential-check.js";
import type { Quorate } from "./quorate.js";

/**
 * Connects to a cluster. Resolves when the session is established, or immediately with `session: false`.
 * Rejects with InvalidArgument, NoQuorum, Unavailable, DeadlineExceeded, HistoryChanged or Cancelled.
 *
 * @param endpoints "host:port,host:port…" or a list: some or all nodes of the cluster.
 * @example
 * await using quorate = await connect("127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420");
 * await quorate.put("/config/db", "postgres://…");
 */
export async function connect(
  endpoints: string | readonly string[],
  options?: ConnectOptions,
): Promise<Quorate> {
  const [given, taken] = connectCall(endpoints, options);
  const setup = setUp(given, taken, taken.tls ? new TlsSource(taken.tls) : undefined);
  const sessions =
    taken.session === false
      ? undefined
      : await SessionSuccession.open(setup.connections, setup.options, taken.signal).catch(
          (error: unknown) => {
            setup.connections.close();
            throw withCallers(error);
          },
        );
  return new QuorateClient(setup, sessions);
}

function setUp(given: readonly string[], taken: ConnectOptions, tls: TlsSource | undefined): ClientSetup {
  const resolved = resolveOptions(taken);
  const history = new HistoryBinding(taken.history);
  const tokens = tokensOf(taken, (user, password, last) =>
    fetchToken(connections, resolved, user, password, last),
  );
  const security = channelSecurity(tls, tokens);
  const pool = new EndpointPool(given, Math.random, resolved.followLeader, history, security);
  const connections: Connections = new Connections(pool);
  const { busyForMs = 0 } = taken;
  const busy = busyForMs === 0 ? undefined : { busyForMs, tls, tokens };
  const mayHaveCertificate = typeof taken.tls === "function" || Object(taken.tls).cert !== undefined;
  return {
    connections,
    options: { ...resolved, busy },
    isPinned: taken.history !== undefined,
    credentials:
      tokens !== undefined || mayHaveCertificate ? new CredentialCheck(tokens !== undefined) : undefined,
    unbound: () => setUp(pool.endpoints, { ...taken, history: undefined }, tls),
  };
}

function tokensOf(
  { token, user, password }: ConnectOptions,
  exchange: (user: string, password: string, last: string) => ReturnType<typeof fetchToken>,
): TokenSource | undefined {
  if (user !== undefined && password !== undefined) {
    return new PasswordLogin((last) =>
      exchange(user, typeof password === "string" ? password : password(), last),
    );
  }
  if (token === undefined) return undefined;
  return { token: typeof token === "string" ? () => token : token };
}
