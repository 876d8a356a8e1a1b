import { areAmong } from "../arguments/endpoints.ts";
import type { GlobalOptions, Reserved } from "../arguments/global-options.ts";

/** The timeout for listing the members of a context's cluster, which may be unreachable, in milliseconds. */
const MEMBERS_TIMEOUT_MS = 1_000;

const known = new WeakMap<GlobalOptions, Promise<GlobalOptions>>();

/**
 * Resolves the connection options. A context's token and TLS settings are used only for the context's
 * endpoints, and for endpoints that the context's own cluster lists as members.
 */
export function resolveConnection(options: GlobalOptions): Promise<GlobalOptions> {
  const { reserved } = options;
  if (reserved === undefined) return Promise.resolve(options);
  const decided =
    known.get(options) ??
    areMembers(options.endpoints, reserved).then((members) =>
      members ? { ...options, token: reserved.token, tls: reserved.tls, reserved: undefined } : options,
    );
  known.set(options, decided);
  return decided;
}

async function areMembers(endpoints: readonly string[], reserved: Reserved): Promise<boolean> {
  const { connect } = await import("#sdk");
  const { token, tls } = reserved;
  const limits = { requestTimeoutMs: MEMBERS_TIMEOUT_MS, connectTimeoutMs: MEMBERS_TIMEOUT_MS };
  try {
    await using client = await connect(reserved.endpoints, { session: false, token, tls, ...limits });
    const members = (await client.members()).map(({ clientEndpoint }) => clientEndpoint);
    return areAmong(endpoints, [...members, ...reserved.endpoints]);
  } catch {
    return false;
  }
}

/** Errors that a missing token or TLS setting can cause. */
const suspicious: ReadonlySet<unknown> = new Set(["UNAUTHENTICATED", "PERMISSION_DENIED", "UNAVAILABLE"]);

/** Adds a note about withheld credentials to an error that their absence may have caused. */
export function explain(error: unknown, options: GlobalOptions): void {
  const withheld = withheldSettings(options);
  if (withheld === undefined || !(error instanceof Error && "code" in error && suspicious.has(error.code)))
    return;
  error.message += `; ${withheld.problem}: ${withheld.advice}`;
}

/** Says which settings of the context are not in the resolved options; undefined if all are. */
export function withheldSettings({
  endpoints,
  reserved,
}: GlobalOptions): { readonly problem: string; readonly advice: string } | undefined {
  if (reserved === undefined) return undefined;
  const { context, flags } = reserved;
  return {
    problem: `${flags.join(", ")} of the context ${context} ${flags.length === 1 ? "was" : "were"} not used, because ${endpoints.join(", ")} is not a known endpoint of its cluster`,
    advice: `pass --context ${context} to use the context anyway`,
  };
}
