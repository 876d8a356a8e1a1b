import { create, type DescMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import { AuthService, grpcServiceDefinition } from "@quorate/proto";
import type { Accounts } from "../../../operations/auth/accounts.js";
import { type Caller, type Callers, nobody } from "../../../operations/auth/callers.js";
import { checkedName } from "../../../operations/auth/names.js";
import { placeOfPath } from "../../../operations/auth/rule-paths.js";
import { outcomeOf, RequestError } from "../../../operations/errors.js";
import type { StateReader } from "../../../operations/state-reader.js";
import { scopeBelow, scopeOf } from "../../../state-machine/index.js";
import type { ServiceServer } from "../../grpc/guarded-server.js";
import { allBound } from "../history-binding.js";
import { grpcHandlers, type MethodList, methodList, type UnaryCall } from "../method.js";
import { revision, wholeNumber } from "../requests.js";
import { fromRole, rightOf, toRole, toRule, toToken, toUser } from "./rules.js";

const calls = AuthService.method;

/** Registers the user, role and token RPCs on a gRPC server. */
export function addAuthService(
  server: ServiceServer,
  state: StateReader,
  callers: Callers,
  { store, administration: auth, logins, transfer }: Accounts,
): MethodList {
  const whoAmI = answering(calls.whoAmI, async (_request, call) => {
    await store.fresh();
    const { user } = await identified(callers, call);
    const person = state.auth.person(user);
    return {
      enabled: store.isOn,
      user,
      roles: [...(store.find("user", user)?.record.roles ?? [])],
      administrator: person?.isAdministrator ?? !store.isOn,
    };
  });

  const check = answering(calls.check, async ({ user, right, path, recursive }) => {
    await store.fresh();
    const person = state.auth.person(checkedName(user, "a user"));
    if (person === undefined) throw new RequestError("INVALID_ARGUMENT", `there is no user ${user}`);
    const place = placeOfPath(path, recursive);
    // Permission for everything below the subtree's root key is enough, because operations then skip that key
    // (see `hidden-roots.ts`). Setting a quota also needs permission for the root key.
    const below = scopeBelow(place.key);
    const omitsRoot = place.recursive && rightOf(right) !== "quota" && person.may(rightOf(right), below);
    const whole = scopeOf({ key: place.key, end: place.end }, place.recursive);
    const scope = omitsRoot ? below : whole;
    const rule = person.deciding(rightOf(right), scope);
    return {
      allowed: person.may(rightOf(right), scope),
      ...(rule === undefined ? {} : { rule: toRule(rule) }),
    };
  });

  const methods = {
    whoAmI,
    check,
    enable: answering(calls.enable, ({ user, tokenHash }) => auth.enable(user || "root", tokenHash)),
    disable: answering(calls.disable, (_, call) => done(auth.disable(call.caller))),
    setUser: answering(calls.setUser, ({ user, ifModRevision }, call) => {
      const rate = wholeNumber(user?.requestsPerSecondMax ?? 0n, "the request rate limit");
      return unlessOutdated(
        auth.setUser(call.caller, user?.name ?? "", user?.roles ?? [], rate, expected(ifModRevision)),
      );
    }),
    deleteUser: answering(calls.deleteUser, ({ name }, call) => done(auth.deleteUser(call.caller, name))),
    listUsers: answering(calls.listUsers, async () => {
      await store.fresh();
      return { users: (await store.all("user")).map(toUser) };
    }),
    setRole: answering(calls.setRole, ({ role, ifModRevision }, call) =>
      unlessOutdated(auth.setRole(call.caller, role?.name ?? "", fromRole(role), expected(ifModRevision))),
    ),
    deleteRole: answering(calls.deleteRole, ({ name }, call) => done(auth.deleteRole(call.caller, name))),
    listRoles: answering(calls.listRoles, async () => {
      await store.fresh();
      return { roles: (await store.all("role")).map(toRole) };
    }),
    createToken: answering(calls.createToken, async ({ user, note, ttlMs }, call) => {
      const made = await auth.createToken(call.caller, user, note, wholeNumber(ttlMs, "a TTL"));
      return { secret: made.secret, token: toToken(made.record) };
    }),
    deleteToken: answering(calls.deleteToken, ({ id }, call) => auth.deleteToken(call.caller, id)),
    listTokens: answering(calls.listTokens, async () => {
      await store.fresh();
      return { tokens: (await store.all("token")).map(({ record }) => toToken(record)) };
    }),
    login: answering(calls.login, async (request, call) => {
      const isSomebody = call.credentials.token !== undefined;
      const { user } = isSomebody ? await identified(callers, call).catch(() => nobody) : nobody;
      const login = { ...request, ttlMs: wholeNumber(request.ttlMs, "a TTL") };
      const client = { peer: call.client.address, user, isGivenUp: () => call.client.isGone };
      const { token, ttlMs } = await logins.login(login, client);
      return { token, ttlMs: BigInt(ttlMs) };
    }),
    setPassword: answering(calls.setPassword, (request, call) =>
      done(logins.setPassword(call.caller, request, () => call.client.isGone)),
    ),
    save: answering(calls.save, async (request, call) => {
      const saved = await transfer.save(call.caller, revision(request.revision), request.next);
      return { ...saved, records: [...saved.records] };
    }),
    restore: answering(calls.restore, (request, call) =>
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
function answering<Input extends DescMessage, Output extends DescMessage>(
  { output }: { readonly input: Input; readonly output: Output },
  answer: (request: MessageShape<Input>, call: Call) => Promise<MessageInitShape<Output>>,
): (call: UnaryCall<MessageShape<Input>>) => Promise<MessageShape<Output>> {
  return async (call) => create(output, await answer(call.request, call));
}

function identified(callers: Callers, call: Call): Promise<Caller> {
  return outcomeOf((done) => callers.identify(call.credentials, done));
}
