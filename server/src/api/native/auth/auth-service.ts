import { create, type DescMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import type { handleUnaryCall, ServerUnaryCall } from "@grpc/grpc-js";
import { AuthService, grpcServiceDefinition } from "@quorate/proto";
import type { Accounts } from "../../../operations/auth/accounts.js";
import type { AuthNode } from "../../../operations/auth/auth-store.js";
import { type Caller, type Callers, nobody } from "../../../operations/auth/callers.js";
import { checkedName } from "../../../operations/auth/names.js";
import { outcomeOf, RequestError } from "../../../operations/errors.js";
import { directoryKeyOf, keyOf } from "../../../operations/path.js";
import { certificateNameOf, credentialsOf } from "../../grpc/credentials.js";
import { callerOf, type ServiceServer } from "../../grpc/guarded-server.js";
import { answered } from "../answered.js";
import { allBound } from "../history-binding.js";
import { revision, wholeNumber } from "../requests.js";
import { fromRole, rightOf, toRole, toRule, toToken, toUser } from "./rules.js";

const calls = AuthService.method;

/** Adds the calls about users, roles and tokens to a gRPC server. */
export function addAuthService(
  server: ServiceServer,
  node: Pick<AuthNode, "machine">,
  callers: Callers,
  { store, administration: auth, logins, transfer }: Accounts,
): void {
  const whoAmI = answering(calls.whoAmI, async (_request, call) => {
    await store.fresh();
    const { user } = await identified(callers, call);
    const person = node.machine.auth.person(user);
    return {
      enabled: store.isOn,
      user,
      roles: [...(store.find("user", user)?.record.roles ?? [])],
      administrator: person?.isAdministrator ?? !store.isOn,
    };
  });

  const check = answering(calls.check, async ({ user, right, path, recursive }) => {
    await store.fresh();
    const person = node.machine.auth.person(checkedName(user, "a user"));
    if (person === undefined) throw new RequestError("INVALID_ARGUMENT", `there is no user ${user}`);
    const scope = { key: recursive ? directoryKeyOf(path) : keyOf(path), recursive };
    const rule = person.deciding(rightOf(right), scope);
    return {
      allowed: person.may(rightOf(right), scope),
      ...(rule === undefined ? {} : { rule: toRule(rule) }),
    };
  });

  server.addService(
    { ...grpcServiceDefinition(AuthService) },
    allBound(node, {
      whoAmI,
      check,
      enable: answering(calls.enable, ({ user, tokenHash }) => auth.enable(user || "root", tokenHash)),
      disable: answering(calls.disable, (_, call) => done(auth.disable(callerOf(call)))),
      setUser: answering(calls.setUser, ({ user, ifModRevision }, call) => {
        const rate = wholeNumber(user?.requestsPerSecondMax ?? 0n, "a number of requests");
        return unlessOutdated(
          auth.setUser(callerOf(call), user?.name ?? "", user?.roles ?? [], rate, expected(ifModRevision)),
        );
      }),
      deleteUser: answering(calls.deleteUser, ({ name }, call) =>
        done(auth.deleteUser(callerOf(call), name)),
      ),
      listUsers: answering(calls.listUsers, async () => {
        await store.fresh();
        return { users: (await store.all("user")).map(toUser) };
      }),
      setRole: answering(calls.setRole, ({ role, ifModRevision }, call) =>
        unlessOutdated(
          auth.setRole(callerOf(call), role?.name ?? "", fromRole(role), expected(ifModRevision)),
        ),
      ),
      deleteRole: answering(calls.deleteRole, ({ name }, call) =>
        done(auth.deleteRole(callerOf(call), name)),
      ),
      listRoles: answering(calls.listRoles, async () => {
        await store.fresh();
        return { roles: (await store.all("role")).map(toRole) };
      }),
      createToken: answering(calls.createToken, async ({ user, note, ttlMs }, call) => {
        const made = await auth.createToken(callerOf(call), user, note, wholeNumber(ttlMs, "a TTL"));
        return { secret: made.secret, token: toToken(made.record) };
      }),
      deleteToken: answering(calls.deleteToken, ({ id }, call) => auth.deleteToken(callerOf(call), id)),
      listTokens: answering(calls.listTokens, async () => {
        await store.fresh();
        return { tokens: (await store.all("token")).map(({ record }) => toToken(record)) };
      }),
      login: answering(calls.login, async (request, call) => {
        const isSomebody = call.metadata.get("authorization").length > 0;
        const { user } = isSomebody ? await identified(callers, call).catch(() => nobody) : nobody;
        const login = { ...request, ttlMs: wholeNumber(request.ttlMs, "a TTL") };
        const client = { peer: call.getPeer(), user, isGivenUp: () => call.cancelled };
        const { token, ttlMs } = await logins.login(login, client);
        return { token, ttlMs: BigInt(ttlMs) };
      }),
      setPassword: answering(calls.setPassword, (request, call) =>
        done(logins.setPassword(callerOf(call), request, () => call.cancelled)),
      ),
      save: answering(calls.save, async (request, call) => {
        const saved = await transfer.save(callerOf(call), revision(request.revision), request.next);
        return { ...saved, records: [...saved.records] };
      }),
      restore: answering(calls.restore, (request, call) =>
        transfer.restore(callerOf(call), certificateNameOf(call), request),
      ),
    }),
  );
}

type Call = Pick<ServerUnaryCall<unknown, unknown>, "metadata" | "getAuthContext" | "getPeer" | "cancelled">;

/** For calls whose answers say nothing but that they succeeded. */
async function done(change: Promise<void>): Promise<Record<never, never>> {
  await change;
  return {};
}

function expected(ifModRevision: bigint | undefined): number | undefined {
  return ifModRevision === undefined ? undefined : revision(ifModRevision);
}

/** For calls that change nothing unless a record is of the expected revision. */
async function unlessOutdated(change: Promise<boolean>): Promise<{ outdated?: true }> {
  return (await change) ? {} : { outdated: true };
}

/** A call whose answer is made of what a function returns. */
function answering<Input extends DescMessage, Output extends DescMessage>(
  { output }: { readonly input: Input; readonly output: Output },
  answer: (request: MessageShape<Input>, call: Call) => Promise<MessageInitShape<Output>>,
): handleUnaryCall<MessageShape<Input>, MessageShape<Output>> {
  return answered(async (call) => create(output, await answer(call.request, call)));
}

function identified(callers: Callers, call: Call): Promise<Caller> {
  return outcomeOf((done) => callers.identify(credentialsOf(call), done));
}
