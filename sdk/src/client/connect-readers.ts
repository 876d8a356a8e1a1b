import { requiresTls } from "#common/endpoint-list";
import { BadArgument, unexpected } from "../arguments/bad-argument.ts";
import { consistent, optionsOf } from "../arguments/option-reader.ts";
import {
  abortSignal,
  bytesOrText,
  callable,
  duration,
  durationOrZero,
  flag,
  historyId,
  listener,
  listOf,
  nonEmptyText,
  type Reader,
  syncCallable,
  text,
} from "../arguments/readers.ts";
import { password, token } from "../auth/arguments.ts";
import { ENDPOINTS_MAX, parseEndpoints } from "../endpoints/endpoint-pool.ts";
import type { TlsOptions } from "../endpoints/tls-source.ts";
import { QuorateError, Unavailable } from "../errors/quorate-error.ts";
import type { ConnectOptions } from "../options/options.ts";
import { unrelated } from "../recipes/ownership/running-work.ts";

/** Validates the endpoints passed to `connect`. */
export const endpoints: Reader<string[]> = (given) => {
  if (typeof given !== "string" && !Array.isArray(given)) {
    throw unexpected('"host:port,host:port…" or an array of endpoints', given);
  }
  return parseEndpoints(typeof given === "string" ? text(given) : listOf(text, ENDPOINTS_MAX)(given));
};

/** A single endpoint. */
export const oneEndpoint: Reader<string> = (given) => {
  const [only, ...others] = parseEndpoints(text(given));
  if (only === undefined || others.length > 0) throw new BadArgument("expected one endpoint, got several");
  if (requiresTls(text(given))) throw new BadArgument("expected host:port: only `connect` can turn TLS on");
  return only;
};

/** A certificate or key in PEM, recognised by its BEGIN line. */
const pem: Reader<string | Uint8Array> = (given) => {
  const content = bytesOrText(given);
  if (/-----BEGIN [A-Z ]+-----/.test(Buffer.from(content).toString("latin1"))) return content;
  throw new BadArgument(
    'expected PEM text (the contents of the file, not its path), with a line "-----BEGIN …-----"',
  );
};

const tlsFields = optionsOf<TlsOptions>({ ca: pem, cert: pem, key: pem, serverName: nonEmptyText });

/** Accepts settings, or a function that returns them. The validated function rejects instead of throwing. */
const tlsOptions: Reader<NonNullable<ConnectOptions["tls"]>> = (given) => {
  if (typeof given !== "function") return typeof given === "boolean" ? given : tlsFields(given);
  const give = callable<() => unknown>(given);
  return () => {
    try {
      const value = give();
      const isPending = typeof value === "object" && value !== null && "then" in value;
      return isPending ? Promise.resolve(value).then(tlsResult) : tlsResult(value);
    } catch (error) {
      return Promise.reject(error);
    }
  };
};

/** A function that returns nothing by mistake must not select the public CAs. */
function tlsResult(value: unknown): TlsOptions {
  if (value === undefined || value === null) throw unexpected("the function to return an object", value);
  return tlsFields(value);
}

/**
 * Accepts a token, or a function that returns the current token ("" for none). If the function throws or
 * returns an invalid token, pending calls retry, because a token file may be in the middle of an update.
 */
const tokenSource: Reader<string | (() => string | Promise<string>)> = (given) => {
  if (typeof given !== "function") return token(given);
  const give = callable<() => unknown>(given);
  const validated = (value: unknown): string => (value === "" ? value : token(value));
  return () => {
    let value: unknown;
    try {
      value = give();
      if (typeof value === "string") return validated(value);
    } catch (error) {
      value = Promise.reject(error);
    }
    return Promise.resolve(value)
      .then(validated)
      .catch((cause: unknown) => {
        if (cause instanceof QuorateError) throw cause;
        throw new Unavailable(`options.token: ${cause instanceof Error ? cause.message : cause}`, { cause });
      });
  };
};

const passwordSource: Reader<string | (() => string)> = (given) =>
  typeof given === "function" ? (syncCallable(given) as () => string) : password(given);

const anyConnectOptions = optionsOf<ConnectOptions>({
  session: flag,
  sessionTtlMs: duration,
  busyForMs: durationOrZero,
  requestTimeoutMs: duration,
  connectTimeoutMs: duration,
  signal: abortSignal,
  backoff: optionsOf<NonNullable<ConnectOptions["backoff"]>>({ baseMs: duration, maxMs: duration }),
  followLeader: flag,
  applicationName: nonEmptyText,
  sendClientInfo: flag,
  history: historyId,
  reopenSession: flag,
  tls: tlsOptions,
  token: tokenSource,
  user: nonEmptyText,
  password: passwordSource,
  onStateChange: (value) => listener(unrelated(callable<(change: unknown) => unknown>(value))),
});

/** The validator of the `connect` options. */
export const connectOptions = consistent(anyConnectOptions, (options) => {
  const { token, user: name, password: secret } = options;
  if ((name === undefined) !== (secret === undefined))
    throw new BadArgument("user and password must be given together");
  if (name !== undefined && token !== undefined) {
    throw new BadArgument("pass either a token, or a user and password, but not both", { place: ".token" });
  }
});
