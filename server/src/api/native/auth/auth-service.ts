import { create, type DescMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import { AuthService, grpcServiceDefinition } from "#proto";
import { hashOf } from "../../../node/tokens/new-token.ts";
import type { Accounts } from "../../../operations/auth/accounts.ts";
import { type Caller, type Callers, nobody } from "../../../operations/auth/callers.ts";
import { ROOT } from "../../../operations/auth/first-administrator.ts";
import { checkedName } from "../../../operations/auth/names.ts";
import { placeOfPath } from "../../../operations/auth/rule-paths.ts";
import { outcomeOf, RequestError } from "../../../operations/errors.ts";
import type { StateReader } from "../../../operations/state-reader.ts";
import { scopeBelow, scopeOf } from "../../../state-machine/index.ts";
import type { ServiceServer } from "../../grpc/guarded-server.ts";
import { allBound } from "../history-binding.ts";
import { grpcHandlers, type MethodList, methodList, type UnaryCall } from "../method.ts";
import { revision, safeInteger } from "../requests.ts";
import { fromRole, rightOf, toRole, toRule, toToken, toUser } from "./rules.ts";

const calls = AuthService.method;

/** Registers the user, role and token RPCs on a gRPC server. */
export function addAuthService(
  server: ServiceServer,
  state: StateReader,
  callers: Callers,
  { store, administration: auth, logins, transfer }: Accounts,
): MethodList {
  const whoAmI = handler(calls.whoAmI, async (_request, call) => {
    await store.catchUp();
    const { user, tokenHash } = await identified(callers, call);
    const problem = callers.checkAddress(call.client.address);
    if (problem !== undefined) throw problem;
    const person = state.auth.person(user);
    return {
      enabled: store.isOn,
      user,
      roles: [...(store.find("user", user)?.record.roles ?? [])],
      administrator: person?.isAdministrator ?? !store.isOn,
      tokenId: tokenHash === undefined ? "" : (state.auth.token(tokenHash)?.id ?? ""),
    };
  });

  const check = handler(calls.check, async ({ user, right, path, recursive }) => {
    await store.catchUp();
    const person = state.auth.person(checkedName(user, "a user"));
    if (person === undefined) throw new RequestError("INVALID_ARGUMENT", `there is no user ${user}`);
    const place = placeOfPath(path, recursive);
    // Permission for everything below the subtree's root key is enough, because operations then skip that key
    // (see `hidden-roots.ts`). Setting a quota also needs permission for the root key.
    const below = scopeBelow(place.key);
    const omitsRoot = place.recursive && rightOf(right) !== "quota" && person.may(rightOf(right), below);
    const withRoot = scopeOf({ key: place.key, end: place.end }, place.recursive);
    const scope = omitsRoot ? below : withRoot;
    const rule = person.decidingRule(rightOf(right), scope);
    return {
      allowed: person.may(rightOf(right), scope),
      ...(rule === undefined ? {} : { rule: toRule(rule) }),
    };
  });

  const methods = {
    whoAmI,
    check,
    enable: handler(calls.enable, async ({ user, tokenHash }, { credentials: { token }, client }) => {
      // This call needs no credentials, so anyone could otherwise become the first administrator.
      const problem = callers.checkOpenCall(client.address);
      if (problem !== undefined) throw problem;
      // Whoever closes an open cluster with the token of the node's file can go on using that token.
      const rootToken = token !== undefined && callers.rootToken?.matches(token) ? hashOf(token) : undefined;
      return await auth.enable(user || ROOT, tokenHash, { rootToken });
    }),
    disable: handler(calls.disable, (_, call) => done(auth.disable(call.caller))),
    setUser: handler(calls.setUser, ({ user, ifModRevision }, call) => {
      const rate = safeInteger(user?.requestsPerSecondMax ?? 0n, "the request rate limit");
      return unlessOutdated(
        auth.setUser(call.caller, user?.name ?? "", user?.roles ?? [], rate, expected(ifModRevision)),
      );
    }),
    deleteUser: handler(calls.deleteUser, ({ name }, call) => done(auth.deleteUser(call.caller, name))),
    listUsers: handler(calls.listUsers, async () => {
      await store.catchUp();
      return { users: (await store.all("user")).map(toUser) };
    }),
    setRole: handler(calls.setRole, ({ role, ifModRevision }, call) =>
      unlessOutdated(auth.setRole(call.caller, role?.name ?? "", fromRole(role), expected(ifModRevision))),
    ),
    deleteRole: handler(calls.deleteRole, ({ name }, call) => done(auth.deleteRole(call.caller, name))),
    listRoles: handler(calls.listRoles, async () => {
      await store.catchUp();
      return { roles: (await store.all("role")).map(toRole) };
    }),
    createToken: handler(calls.createToken, async ({ user, note, ttlMs }, call) => {
      const made = await auth.createToken(call.caller, user, note, safeInteger(ttlMs, "a TTL"));
      return { secret: made.secret, token: toToken(made.record) };
    }),
    deleteToken: handler(calls.deleteToken, ({ id }, call) => auth.deleteToken(call.caller, id)),
    listTokens: handler(calls.listTokens, async () => {
      await store.catchUp();
      return { tokens: (await store.all("token")).map(({ record }) => toToken(record)) };
    }),
    login: handler(calls.login, async (request, call) => {
      // The response would say that no token is needed.
      const problem = callers.checkOpenCall(call.client.address);
      if (problem !== undefined) throw problem;
      const hasToken = call.credentials.token !== undefined;
      const { user } = hasToken ? await identified(callers, call).catch(() => nobody) : nobody;
      const login = { ...request, ttlMs: safeInteger(request.ttlMs, "a TTL") };
      const client = { peer: call.client.address, user, isCancelled: () => call.client.isGone };
      const { token, ttlMs } = await logins.login(login, client);
      return { token, ttlMs: BigInt(ttlMs) };
    }),
    setPassword: handler(calls.setPassword, (request, call) =>
      done(logins.setPassword(call.caller, request, () => call.client.isGone)),
    ),
    save: handler(calls.save, async (request, call) => {
      const saved = await transfer.save(call.caller, revision(request.revision), request.next);
      return { ...saved, records: [...saved.records] };
    }),
    restore: handler(calls.restore, (request, call) =>
      transfer.restore(call.caller, call.credentials.certificateName(), request),
    ),
  };
  server.addService({ ...grpcServiceDefinition(AuthService) }, allBound(state, grpcHandlers(methods)));
  return methodList(AuthService, methods);
}

type Call = UnaryCall<unknown>;

/** For calls with an empty response. */
async function done(change: Promise<void>): Promise<Record<never, never>> {
  await change;
  return {};
}

function expected(ifModRevision: bigint | undefined): number | undefined {
  return ifModRevision === undefined ? undefined : revision(ifModRevision);
}

/** Wraps a conditional change, which applies only if the record has the expected revision. */
async function unlessOutdated(change: Promise<boolean>): Promise<{ outdated?: true }> {
  return (await change) ? {} : { outdated: true };
}

/** A method that builds its response from a function's result. */
function handler<Input extends DescMessage, Output extends DescMessage>(
  { output }: { readonly input: Input; readonly output: Output },
  respond: (request: MessageShape<Input>, call: Call) => Promise<MessageInitShape<Output>>,
): (call: UnaryCall<MessageShape<Input>>) => Promise<MessageShape<Output>> {
  return async (call) => create(output, await respond(call.request, call));
}

function identified(callers: Callers, call: Call): Promise<Caller> {
  return outcomeOf((done) => callers.identify(call.credentials, done));
}
