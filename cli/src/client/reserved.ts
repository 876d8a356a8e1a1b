import { areAmong } from "../arguments/endpoints.js";
import type { GlobalOptions, Reserved } from "../arguments/global-options.js";

/** How long to ask who the members of a context's cluster are, in milliseconds: it may be out of reach. */
const ASK_MS = 1_000;

const known = new WeakMap<GlobalOptions, Promise<GlobalOptions>>();

/**
 * The options to connect with. A context's token and TLS settings go to the endpoints of the context, and to
 * those that its cluster calls members, which only that cluster is asked.
 */
export function admitted(options: GlobalOptions): Promise<GlobalOptions> {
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
  const { connect } = await import("@quorate/sdk");
  const { token, tls } = reserved;
  const limits = { requestTimeoutMs: ASK_MS, connectTimeoutMs: ASK_MS };
  const client = await connect(reserved.endpoints, { session: false, token, tls, ...limits });
  try {
    const members = (await client.members()).map(({ clientEndpoint }) => clientEndpoint);
    return areAmong(endpoints, [...members, ...reserved.endpoints]);
  } catch {
    return false;
  } finally {
    await client.close();
  }
}

/** Failures that a missing token or TLS setting can be the reason for. */
const suspicious: ReadonlySet<unknown> = new Set(["UNAUTHENTICATED", "PERMISSION_DENIED", "UNAVAILABLE"]);

/** Adds to an error what was not sent, if that may be its reason. */
export function explain(error: unknown, { endpoints, reserved }: GlobalOptions): void {
  if (reserved === undefined || !(error instanceof Error && "code" in error && suspicious.has(error.code)))
    return;
  const { context, flags } = reserved;
  error.message += `; ${flags.join(", ")} of the context ${context} ${flags.length === 1 ? "was" : "were"} not used, because ${endpoints.join(", ")} is not a known endpoint of its cluster: pass --context ${context} to use the context anyway`;
}
