import {
  AuthService,
  ClusterService,
  Consistency,
  grpcServiceDefinition,
  KVService,
  LeaseService,
  SessionService,
  SpaceService,
  WatchService,
} from "#proto";
import {
  type Call,
  changes,
  local,
  type OperationCall,
  operationCalls,
  type Row,
  reads,
  stream,
} from "../../operations/calls.ts";

type Calls<Service extends { readonly method: object }> = {
  readonly [Name in keyof Service["method"]]: Row | OperationCall;
};

const isSerializable = (request: object): boolean =>
  "consistency" in request && request.consistency === Consistency.SERIALIZABLE;

const kv: Calls<typeof KVService> = {
  get: { ...operationCalls.get, isLocal: isSerializable },
  list: { ...operationCalls.list, isLocal: isSerializable },
  put: operationCalls.put,
  delete: operationCalls.delete,
  txn: operationCalls.txn,
  history: operationCalls.history,
};

const leases: Calls<typeof LeaseService> = {
  grant: operationCalls.grant,
  revoke: operationCalls.revoke,
  keepAlive: operationCalls.keepAlive,
  timeToLive: operationCalls.timeToLive,
  leases: operationCalls.leases,
};

const sessions: Calls<typeof SessionService> = {
  connect: stream,
  outcome: reads("user"),
};

const watches: Calls<typeof WatchService> = {
  watch: stream,
};

const space: Calls<typeof SpaceService> = {
  stat: operationCalls.stat,
  listNames: { ...reads("user"), isLocal: isSerializable },
  setQuota: changes("user"),
  getQuota: reads("user"),
  listQuotas: reads("user"),
};

const cluster: Calls<typeof ClusterService> = {
  // Leader discovery and monitoring need no credentials.
  status: reads("open"),
  ping: reads("open"),
  members: local(reads("user")),
  addMember: changes("administrator"),
  promoteMember: changes("administrator"),
  updateMember: changes("administrator"),
  replaceMember: changes("administrator"),
  removeMember: changes("administrator"),
  transferLeadership: changes("administrator"),
  raiseRevision: changes("administrator"),
  import: changes("administrator"),
  // A snapshot contains hashes of secrets, so it is audited like a change.
  saveSnapshot: changes("administrator"),
  // The report reveals users and their addresses.
  report: local(reads("administrator")),
  survey: local(reads("user")),
  logLevel: local(changes("administrator")),
  searchAudit: local(reads("administrator")),
  timeline: local(reads("user")),
  // Called without a token, by a node that an administrator has added.
  join: { ...changes("open"), limitsAnonymousAudit: true },
};

const auth: Calls<typeof AuthService> = {
  whoAmI: reads("open"),
  // Needs no credentials, because no administrator exists yet. The call is rejected once authentication is
  // enabled.
  enable: changes("open"),
  disable: changes("administrator"),
  setUser: changes("administrator"),
  deleteUser: changes("administrator"),
  listUsers: reads("administrator"),
  setRole: changes("administrator"),
  deleteRole: changes("administrator"),
  listRoles: reads("administrator"),
  createToken: changes("administrator"),
  deleteToken: changes("administrator"),
  listTokens: reads("administrator"),
  check: reads("administrator"),
  // Callers use it to authenticate.
  login: changes("open"),
  // The call itself checks who may change which password.
  setPassword: changes("user"),
  // The response contains hashes of secrets, so the call requires an administrator even while authentication
  // is off.
  save: changes("administrator"),
  restore: changes("administrator"),
};

const rows = [
  [KVService, kv],
  [LeaseService, leases],
  [SessionService, sessions],
  [WatchService, watches],
  [SpaceService, space],
  [ClusterService, cluster],
  [AuthService, auth],
] as const;

/** The services of Quorate's own protocol. */
export const services = rows.map(([service]) => service);

/** All client RPCs, by gRPC path. Adding an RPC without listing it here is a compile error. */
export const calls: ReadonlyMap<string, Call> = new Map(
  rows.flatMap(([service, serviceRows]) => byPath(service, serviceRows)),
);

function byPath(
  service: Parameters<typeof grpcServiceDefinition>[0],
  rows: Readonly<Record<string, Row | OperationCall>>,
): (readonly [string, Call])[] {
  const definition: Readonly<Record<string, { readonly path: string }>> = grpcServiceDefinition(service);
  return Object.entries(rows).map(([name, row]) => {
    const path = definition[name]?.path;
    if (path === undefined) throw new Error(`${service.typeName} has no call ${name}`);
    return [path, { method: path.slice(1), ...row }];
  });
}
