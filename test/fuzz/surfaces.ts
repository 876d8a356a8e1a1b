import type { DescMethod, DescService } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import {
  AuthService,
  ClusterService,
  KVService,
  LeaseService,
  PeerService,
  SessionService,
  SpaceService,
  WatchService,
} from "#proto";
import { bytesOf, damagedBytesOf } from "./messages.ts";

/** Metadata of a call. */
type Headers = Readonly<Record<string, string | undefined>>;

/** An encoded input to send to a node. */
export interface Input {
  /** The gRPC method. Unused for an HTTP request, which consists of bytes only. */
  readonly path: string;
  /** One message, or several for a stream. */
  readonly messages: readonly Buffer[];
  readonly headers: Headers;
}

/** An interface on which a node accepts untrusted input. */
export interface Surface {
  readonly port: "client" | "peer" | "http";
  /** Whether the inputs are streaming calls, which the node must terminate. */
  readonly isStream?: boolean;
  /**
   * Whether a missing response is acceptable. gRPC drops the status of a stream with an undecodable message
   * if the node writes to the stream at the same time. The node still ends the stream.
   */
  readonly losesAnswers?: boolean;
  readonly inputs: fc.Arbitrary<Input>;
}

/**
 * The RPCs in `enders` enable or disable authentication, so the fuzzer never calls them. Those in `reachOut`
 * make nodes dial an address, so they get only well-formed messages with local addresses.
 */
const enders: ReadonlySet<string> = new Set(
  [AuthService.method.enable, AuthService.method.disable].map(pathOf),
);
const reachOut = new Set(
  [ClusterService.method.addMember, ClusterService.method.updateMember, ClusterService.method.join].map(
    pathOf,
  ),
);

function pathOf({ parent, name }: DescMethod): string {
  return `/${parent.typeName}/${name}`;
}

function methodsOf(...services: readonly DescService[]): DescMethod[] {
  return services.flatMap(({ methods }) => methods).filter((method) => !enders.has(pathOf(method)));
}

const noHeaders: fc.Arbitrary<Headers> = fc.constant({});

const calls = methodsOf(KVService, LeaseService, SpaceService, ClusterService, AuthService, SessionService);
const unary = calls.filter(({ methodKind }) => methodKind === "unary");
const streams = methodsOf(SessionService, WatchService).filter(({ methodKind }) => methodKind !== "unary");

function unaryInputs(
  methods: readonly DescMethod[],
  bytes: (method: DescMethod) => fc.Arbitrary<Buffer>,
  headers = noHeaders,
): fc.Arbitrary<Input> {
  const one = methods.map((method) =>
    fc.tuple(bytes(method), headers).map(([message, given]) => ({
      path: pathOf(method),
      messages: [message],
      headers: given,
    })),
  );
  return fc.oneof(...one);
}

function streamInputs(
  methods: readonly DescMethod[],
  bytes: (method: DescMethod) => fc.Arbitrary<Buffer>,
): fc.Arbitrary<Input> {
  const one = methods.map((method) =>
    fc
      .array(bytes(method), { minLength: 1, maxLength: 8 })
      .map((messages) => ({ path: pathOf(method), messages, headers: {} })),
  );
  return fc.oneof(...one);
}

const hex = fc.constantFrom(..."0123456789abcdef");
const headerText = fc.string({ maxLength: 40, unit: fc.constantFrom(..."abcxyz0129-_.:/=, ") });

/** Nearly valid tokens in the formats of a password login and of an external issuer (JWT). */
const structuredTokens = fc.oneof(
  fc
    .tuple(
      fc.constantFrom("fuzzer", "nobody", ""),
      fc.nat().map(String),
      fc.string({ maxLength: 64, unit: hex }),
    )
    .map((parts) => ["quorate_login", ...parts].join("~")),
  fc
    .tuple(
      fc.record({
        alg: fc.constantFrom("none", "HS256", "RS256", "ES256", "x"),
        kid: fc.constantFrom("k", ""),
      }),
      fc.oneof(fc.record({ sub: fc.constant("fuzzer"), exp: fc.integer() }), fc.jsonValue()),
      fc.string({ maxLength: 90, unit: hex }),
    )
    .map(([header, claimed, signature]) => `${encoded(header)}.${encoded(claimed)}.${signature}`),
);

function encoded(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

/** Credentials: missing, nonsensical or almost valid. */
const claims = fc.record(
  {
    authorization: fc.oneof(
      headerText,
      headerText.map((text) => `Bearer ${text}`),
      headerText.map((text) => `Bearer quorate_${text}`),
      headerText.map((text) => `Basic ${text}`),
      structuredTokens.map((text) => `Bearer ${text}`),
    ),
    "quorate-session": headerText,
  },
  { requiredKeys: [] },
);

/** Forged values for the headers that identify a node to its peers. */
const peerClaims = fc.record(
  Object.fromEntries(
    ["cluster-id", "from", "to", "protocol", "checks-level", "life", "incarnation", "address"].map((name) => [
      `quorate-${name}`,
      fc.oneof(fc.constantFrom("0", "1", "-1", "18446744073709551615", "0123456789abcdef"), headerText),
    ]),
  ),
  { requiredKeys: [] },
);

const httpText = fc.string({ maxLength: 60, unit: fc.constantFrom(..."/metricslvzy%20?&=:.\0\r\n \x7f") });
const httpInputs = fc
  .tuple(
    fc.constantFrom("GET", "HEAD", "POST", "PUT", "OPTIONS", "CONNECT", "get", "PRI", ""),
    fc.oneof(fc.constantFrom("/metrics", "/livez", "/readyz", "/", "*", "/debug/pprof"), httpText),
    fc.constantFrom("HTTP/1.1", "HTTP/1.0", "HTTP/2.0", "HTTP/9", ""),
    fc.array(
      fc.oneof(fc.constantFrom("Host: a", "Content-Length: 5", "Transfer-Encoding: chunked"), httpText),
      {
        maxLength: 4,
      },
    ),
  )
  .map(([method, path, version, headers]) => ({
    path: "",
    messages: [
      Buffer.from(
        `${method} ${path} ${version}\r\n${[...headers, "Connection: close"].join("\r\n")}\r\n\r\n`,
      ),
    ],
    headers: {},
  }));

/** All surfaces by name. */
export const surfaces: Readonly<Record<string, Surface>> = {
  calls: { port: "client", inputs: unaryInputs(unary, ({ input }) => bytesOf(input)) },
  bytes: {
    port: "client",
    inputs: unaryInputs(
      unary.filter((method) => !reachOut.has(pathOf(method))),
      ({ input }) => damagedBytesOf(input),
    ),
  },
  claims: { port: "client", inputs: unaryInputs(unary, ({ input }) => bytesOf(input), claims) },
  streams: { port: "client", isStream: true, inputs: streamInputs(streams, ({ input }) => bytesOf(input)) },
  "stream-bytes": {
    port: "client",
    isStream: true,
    losesAnswers: true,
    inputs: streamInputs(streams, ({ input }) => damagedBytesOf(input)),
  },
  peers: {
    port: "peer",
    inputs: unaryInputs(methodsOf(PeerService), ({ input }) => damagedBytesOf(input), peerClaims),
  },
  http: { port: "http", inputs: httpInputs },
};
