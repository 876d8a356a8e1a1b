import { create, type DescMessage, type MessageInitShape } from "@bufbuild/protobuf";
import { Metadata } from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  AuthService,
  ClusterService,
  type GrpcMethod,
  grpcServiceDefinition,
  KVService,
  LeaseService,
  Right,
  SessionService,
  SpaceService,
  TxnOperationSchema,
  WatchService,
} from "#proto";
import type { Quorate } from "#sdk";
import { RawClient, Refusal } from "../bad-input/raw-client.ts";
import { sleep, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** The callers: anonymous, with a forged or expired token, and users with and without permissions on "/a". */
const callers = ["nobody", "forger", "expired", "other", "reader", "writer", "administrator"] as const;
type Name = (typeof callers)[number];

const everybody: readonly Name[] = callers;
const users: readonly Name[] = ["other", "reader", "writer", "administrator"];
const readers: readonly Name[] = ["reader", "administrator"];
const writers: readonly Name[] = ["writer", "administrator"];
const administrators: readonly Name[] = ["administrator"];

/** A request, and the callers that are authorized to make it. */
interface Row<Request extends DescMessage> {
  readonly request: MessageInitShape<Request>;
  readonly letIn: readonly Name[];
  /** The error that authorized callers still get, because the request refers to something nonexistent. */
  readonly refusal?: "COMPACTED" | "INVALID_ARGUMENT" | "MEMBERSHIP_REFUSED";
}

/**
 * One test case for each unary method of a service; a missing one is a compile error. Streams are tested
 * separately.
 */
type Rows<Service extends { readonly method: Readonly<Record<string, { readonly input: DescMessage }>> }> = {
  readonly [Name in keyof Service["method"]]: Row<Service["method"][Name]["input"]> | "stream";
};

const path = "/a/x";
/** A get inside two nested transactions. */
const nested = create(TxnOperationSchema, {
  operation: {
    case: "txn",
    value: {
      then: [
        { operation: { case: "txn", value: { then: [{ operation: { case: "get", value: { path } } }] } } },
      ],
    },
  },
});

const kv: Rows<typeof KVService> = {
  get: { request: { path }, letIn: readers },
  list: { request: { path: "/a", recursive: true }, letIn: readers },
  put: { request: { path }, letIn: writers },
  delete: { request: { path: "/a", recursive: true }, letIn: writers },
  txn: { request: { then: [nested] }, letIn: readers },
  history: { request: { path }, letIn: readers },
};

const leases: Rows<typeof LeaseService> = {
  grant: { request: { ttlMs: 60_000n }, letIn: users },
  // The administrator's lease, granted during setup.
  revoke: { request: { leaseId: 77n }, letIn: administrators },
  keepAlive: { request: { leaseIds: [77n] }, letIn: administrators },
  timeToLive: { request: { leaseId: 77n }, letIn: administrators },
  leases: { request: {}, letIn: users },
};

const sessions: Rows<typeof SessionService> = {
  connect: "stream",
  outcome: { request: { sessionId: 1_000_000n, sequence: 1n }, letIn: users },
};

const watches: Rows<typeof WatchService> = { watch: "stream" };

const space: Rows<typeof SpaceService> = {
  listNames: { request: { path: "/a" }, letIn: users },
  stat: { request: { path: "/a" }, letIn: readers },
  setQuota: { request: { path: "/a", keysMax: 1_000n }, letIn: administrators },
  getQuota: { request: { path: "/a" }, letIn: readers },
  listQuotas: { request: {}, letIn: administrators },
};

const cluster: Rows<typeof ClusterService> = {
  status: { request: {}, letIn: everybody },
  ping: { request: { confirm: true }, letIn: everybody },
  members: { request: {}, letIn: users },
  addMember: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  promoteMember: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  replaceMember: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  updateMember: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  removeMember: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  transferLeadership: { request: {}, letIn: administrators, refusal: "MEMBERSHIP_REFUSED" },
  import: { request: {}, letIn: administrators, refusal: "COMPACTED" },
  raiseRevision: { request: {}, letIn: administrators },
  saveSnapshot: "stream",
  report: { request: {}, letIn: administrators },
  logLevel: { request: {}, letIn: administrators },
  searchAudit: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  survey: { request: { detailed: true }, letIn: users },
  timeline: { request: {}, letIn: users },
  join: { request: {}, letIn: everybody, refusal: "MEMBERSHIP_REFUSED" },
};

const auth: Rows<typeof AuthService> = {
  whoAmI: { request: {}, letIn: users },
  enable: { request: {}, letIn: [] },
  // Tested last; see below.
  disable: { request: {}, letIn: administrators },
  setUser: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  deleteUser: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  listUsers: { request: {}, letIn: administrators },
  setRole: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  deleteRole: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  listRoles: { request: {}, letIn: administrators },
  createToken: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  deleteToken: { request: {}, letIn: administrators },
  listTokens: { request: {}, letIn: administrators },
  login: { request: { user: "other", password: "correct horse" }, letIn: everybody },
  setPassword: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  save: { request: {}, letIn: administrators },
  // Rejected as invalid: an empty request describes a backup taken with authentication off.
  restore: { request: {}, letIn: administrators, refusal: "INVALID_ARGUMENT" },
  check: { request: { user: "other", right: Right.READ, path }, letIn: administrators },
};

const services = [
  ...[rowsOf(KVService, kv), rowsOf(LeaseService, leases), rowsOf(SessionService, sessions)],
  ...[rowsOf(WatchService, watches), rowsOf(SpaceService, space), rowsOf(ClusterService, cluster)],
  rowsOf(AuthService, auth),
].flat();

interface Call {
  readonly method: GrpcMethod;
  readonly input: DescMessage;
  readonly row: Row<DescMessage>;
}

function rowsOf(
  service: Parameters<typeof grpcServiceDefinition>[0],
  rows: Readonly<Record<string, unknown>>,
): Call[] {
  const methods: Readonly<Record<string, GrpcMethod>> = grpcServiceDefinition(service);
  return service.methods.flatMap(({ localName, input }) => {
    const row = rows[localName] as Row<DescMessage> | "stream";
    const method = methods[localName];
    return row === "stream" || method === undefined ? [] : { method, input, row };
  });
}

let nodes: LocalCluster;
let root: Quorate;
const tokens = new Map<Name, string>([["forger", "quorate_0123"]]);
const clients = new Map<Name, RawClient>();

beforeAll(async () => {
  nodes = await LocalCluster.start({ nodes: 1 });
  await using anybody = await nodes.connect();
  const { token } = await anybody.auth.enable("administrator");
  tokens.set("administrator", token);
  root = await nodes.connect({ token, requestTimeoutMs: WAIT_TIMEOUT_MS });
  await root.put(path, "x");
  const below = { path: "/a", recursive: true } as const;
  await root.auth.setRole("reader", { rules: [{ ...below, rights: ["read", "watch"] }] });
  await root.auth.setRole("writer", { rules: [{ ...below, rights: ["write", "delete"] }] });
  await root.auth.setRole("other", { rules: [{ path: "/b", recursive: true, rights: ["read", "write"] }] });
  for (const name of ["reader", "writer", "other"] as const) {
    await root.auth.setUser(name, [name]);
    tokens.set(name, (await root.auth.createToken(name)).secret);
  }
  await root.auth.setPassword("other", "correct horse");
  tokens.set("expired", (await root.auth.createToken("administrator", { ttlMs: 1 })).secret);
  await sleep(5);
  const [endpoint = ""] = nodes.endpoints;
  for (const name of callers) {
    const metadata = new Metadata();
    const secret = tokens.get(name);
    if (secret !== undefined) metadata.set("authorization", `Bearer ${secret}`);
    clients.set(name, new RawClient(endpoint, metadata));
  }
  const { grant } = grpcServiceDefinition(LeaseService);
  const lease = create(LeaseService.method.grant.input, { leaseId: 77n, ttlMs: 600_000n });
  await clientOf("administrator").unary(grant, lease);
});

afterAll(async () => {
  for (const client of clients.values()) client[Symbol.dispose]();
  await root?.close();
  await nodes?.[Symbol.asyncDispose]();
});

function clientOf(caller: Name): RawClient {
  const client = clients.get(caller);
  if (client === undefined) throw new Error(`${caller} has no client`);
  return client;
}

/** Returns "served", or the error code of a rejected call. Rejects if the server did not respond. */
async function answerTo({ method, input, row }: Call, caller: Name): Promise<string> {
  try {
    await clientOf(caller).unary(method, create(input, row.request));
    return "served";
  } catch (error) {
    if (error instanceof Refusal && error.code !== undefined) return error.code;
    throw error;
  }
}

describe("while authentication is on", () => {
  const last = ["/quorate.v1.LeaseService/Revoke", "/quorate.v1.AuthService/Disable"];
  const calls = [
    ...services.filter(({ method }) => !last.includes(method.path)),
    ...services.filter(({ method }) => last.includes(method.path)),
  ];
  it.each(calls.map((each) => [each.method.path, each] as const))(
    "%s admits exactly the authorized callers",
    async (_, each) => {
      const isKnown = (caller: Name): boolean => users.includes(caller);
      const expected = callers.map((caller) => {
        if (each.row.letIn.includes(caller)) return `${caller}: ${each.row.refusal ?? "served"}`;
        // The state machine rejects enabling for every caller, because authentication is already on.
        const isRefusedByState = each.method.path.endsWith("/Enable");
        return `${caller}: ${isKnown(caller) || isRefusedByState ? "PERMISSION_DENIED" : "UNAUTHENTICATED"}`;
      });
      const answers: string[] = [];
      for (const caller of callers) answers.push(`${caller}: ${await answerTo(each, caller)}`);
      expect(answers).toEqual(expected);
    },
  );
});
