import { requiresTls } from "#common/endpoint-list";
import { fetchToken, PasswordLogin } from "../auth/password-login.ts";
import { Connections } from "../connection/connections.ts";
import type { TokenSource } from "../endpoints/bearer.ts";
import { channelSecurity, plaintextRefusal } from "../endpoints/channel-security.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { HistoryBinding } from "../endpoints/history-binding.ts";
import { TlsSource } from "../endpoints/tls-source.ts";
import { withCallers } from "../errors/callers.ts";
import { InvalidArgument } from "../errors/quorate-error.ts";
import { type ConnectOptions, resolveOptions } from "../options/options.ts";
import { SessionSuccession } from "../session/session-succession.ts";
import { connectCall } from "./arguments.ts";
import { QuorateClient } from "./client.ts";
import { ClientParts, type ClientSetup } from "./client-parts.ts";
import type { Quorate } from "./quorate.ts";

/**
 * Connects to a cluster. Resolves when the session is established, or immediately with `session: false`.
 * Rejects with InvalidArgument, NoQuorum, Unavailable, DeadlineExceeded, HistoryChanged or Cancelled.
 *
 * @param endpoints "host:port,host:port…" or a list: some or all nodes of the cluster. The default port is
 * 7400, and `https://` turns TLS on.
 * @example
 * await using quorate = await connect("127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420");
 * await quorate.put("/config/db", "postgres://…");
 */
export async function connect(
  endpoints: string | readonly string[],
  options?: ConnectOptions,
): Promise<Quorate> {
  const [validEndpoints, validOptions] = connectCall(endpoints, options);
  const isHttps = [endpoints].flat().some(requiresTls);
  if (isHttps && validOptions.tls === false)
    throw new InvalidArgument("connect: an https endpoint needs TLS: remove `https://` or `tls: false`");
  const tlsOption = isHttps ? (validOptions.tls ?? true) : validOptions.tls;
  const tls = tlsOption && new TlsSource(tlsOption);
  const setup = setUp(validEndpoints, validOptions, tls);
  const sessions = validOptions.session === false ? undefined : await openSession(setup, validOptions.signal);
  const client = new QuorateClient(new ClientParts(setup, sessions));
  // A session that could not move to the other members would be lost with its node.
  const { learnsEndpoints, members, security } = setup.connections.pool;
  const refused = learnsEndpoints ? members.filter((member) => !security.allowsConnection(member)) : [];
  if (members.length < 2 || refused.length === 0) return client;
  await client.close();
  throw new InvalidArgument(plaintextRefusal(refused));
}

async function openSession(
  { connections, options }: ClientSetup,
  signal: AbortSignal | undefined,
): Promise<SessionSuccession> {
  try {
    return await SessionSuccession.open(connections, options, signal);
  } catch (error) {
    connections.close();
    throw withCallers(error);
  }
}

function setUp(
  endpoints: readonly string[],
  options: ConnectOptions,
  tls: TlsSource | false | undefined,
): ClientSetup {
  const resolved = resolveOptions(options);
  const history = new HistoryBinding(options.history);
  const tokens = tokensOf(options, (user, password, last) =>
    fetchToken(connections, resolved, user, password, last),
  );
  const security = channelSecurity(tls, tokens, resolved.clientInfo?.application);
  const refused = endpoints.filter((endpoint) => !security.allowsConnection(endpoint));
  if (refused.length > 0) throw new InvalidArgument(plaintextRefusal(refused));
  const pool = new EndpointPool(endpoints, Math.random, resolved.followLeader, history, security);
  const connections: Connections = new Connections(pool);
  const { busyForMs = 0 } = options;
  const busy = busyForMs === 0 ? undefined : { busyForMs, tls, tokens };
  return {
    connections,
    options: { ...resolved, busy },
    isPinned: options.history !== undefined,
    unbound: () => setUp(pool.endpoints, { ...options, history: undefined }, tls),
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
