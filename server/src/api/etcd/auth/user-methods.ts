import type { Written } from "#proto";
import {
  Auth,
  type AuthDisableResponse,
  type AuthEnableResponse,
  type AuthenticateResponse,
  type AuthStatusResponse,
  type AuthUserAddResponse,
  type AuthUserChangePasswordResponse,
  type AuthUserDeleteResponse,
  type AuthUserGetResponse,
  type AuthUserGrantRoleResponse,
  type AuthUserListResponse,
  type AuthUserRevokeRoleResponse,
} from "#proto/etcd";
import type { Accounts } from "../../../operations/auth/accounts.ts";
import type { Callers } from "../../../operations/auth/callers.ts";
import { checkAdministratorIsLeft } from "../../../operations/auth/last-administrator.ts";
import { TooManyPasswords } from "../../../operations/auth/login-failures.ts";
import { changes, reads } from "../../../operations/calls.ts";
import { RequestError } from "../../../operations/errors.ts";
import type { StateReader } from "../../../operations/state-reader.ts";
import { etcdError, tooManyPasswords, unimplemented } from "../errors.ts";
import type { Headers } from "../header.ts";
import { type UnaryMethod, unary } from "../method.ts";
import { changeRecord, checkAdministrator, rolesOf } from "./record-changes.ts";
import { callerOf, ROOT } from "./role-methods.ts";

const { method } = Auth;

/** In etcd, the role `root` can be granted without having been added. */
const implicitRoot = { administrator: true, rules: [], isImplicit: true } as const;

/**
 * The methods of etcd's Auth service for users and for authentication itself. `hasCertificates`: clients may
 * authenticate by certificate.
 */
export function userMethods(
  state: Pick<StateReader, "auth">,
  { store, administration, logins }: Accounts,
  headers: Headers,
  hasCertificates: boolean,
  callers: Pick<Callers, "checkOpenCall">,
): UnaryMethod[] {
  const found = async (name: string) => {
    await store.catchUp();
    const user = store.find("user", name);
    if (user === undefined) throw etcdError("userNotFound");
    return user.record;
  };
  return [
    unary(method.authEnable, changes("administrator"), async (): Promise<Written<AuthEnableResponse>> => {
      await store.catchUp();
      if (!store.isOn) {
        const root = store.find("user", ROOT);
        if (root === undefined) throw etcdError("rootUserMissing");
        if (!root.record.roles.includes(ROOT)) throw etcdError("rootRoleMissing");
        const canLogIn = hasCertificates || state.auth.password(ROOT) !== undefined;
        if (!canLogIn) throw etcdError("rootPasswordMissing");
        await administration.enable(ROOT, undefined, { role: ROOT });
      }
      return { $typeName: "etcdserverpb.AuthEnableResponse", header: headers.now() };
    }),
    unary(
      method.authDisable,
      changes("administrator"),
      async (_request, client): Promise<Written<AuthDisableResponse>> => {
        await store.catchUp();
        if (store.isOn) await administration.disable(callerOf(client));
        return { $typeName: "etcdserverpb.AuthDisableResponse", header: headers.now() };
      },
    ),
    unary(method.authStatus, reads("open"), async (): Promise<Written<AuthStatusResponse>> => {
      await store.catchUp();
      const { isOn, version } = state.auth;
      return {
        $typeName: "etcdserverpb.AuthStatusResponse",
        header: headers.now(),
        enabled: isOn,
        authRevision: version,
      };
    }),
    unary(
      method.authenticate,
      { ...changes("open"), limitsAnonymousAudit: true },
      async ({ name, password }, client): Promise<Written<AuthenticateResponse>> => {
        // A client that hears that authentication is off goes on without a token.
        const problem = callers.checkOpenCall(client.address);
        if (problem !== undefined) throw problem;
        const login = { user: name, password, ttlMs: 0, isRenewed: true } as const;
        const who = { peer: client.address, user: "", isCancelled: () => client.isGone };
        const { token } = await logins.login(login, who).catch((thrown: unknown) => {
          if (thrown instanceof TooManyPasswords) throw tooManyPasswords(thrown);
          // An invalid user name is reported like an unknown user.
          const isWrong =
            thrown instanceof RequestError && ["UNAUTHENTICATED", "INVALID_ARGUMENT"].includes(thrown.code);
          throw isWrong ? etcdError(store.isOn ? "authFailed" : "authNotEnabled") : thrown;
        });
        if (token === "") throw etcdError("authNotEnabled");
        return { $typeName: "etcdserverpb.AuthenticateResponse", header: headers.now(), token };
      },
    ),
    unary(
      method.userAdd,
      changes("administrator"),
      async ({ name, password, options, hashedPassword }, client): Promise<Written<AuthUserAddResponse>> => {
        if (name === "") throw etcdError("userEmpty");
        rejectHash(hashedPassword);
        await store.catchUp();
        if (store.find("user", name) !== undefined) throw etcdError("userExists");
        const caller = callerOf(client);
        const hasPassword = options?.noPassword !== true;
        // Validate the password before creating the user.
        if (hasPassword) logins.checkLength(password);
        if (!(await administration.setUser(caller, name, [], 0, 0))) throw etcdError("userExists");
        if (hasPassword) await logins.storePassword(caller, name, password);
        return { $typeName: "etcdserverpb.AuthUserAddResponse", header: headers.now() };
      },
    ),
    unary(
      method.userGet,
      reads("user"),
      async ({ name }, { user }): Promise<Written<AuthUserGetResponse>> => {
        await store.catchUp();
        if (name !== user) checkAdministrator(store, user);
        if (store.find("user", name) === undefined) throw etcdError("userNotFound");
        return {
          $typeName: "etcdserverpb.AuthUserGetResponse",
          header: headers.now(),
          roles: rolesOf(store, name),
        };
      },
    ),
    unary(method.userList, reads("administrator"), async (): Promise<Written<AuthUserListResponse>> => {
      await store.catchUp();
      const users = (await store.all("user")).map(({ name }) => name).sort();
      return { $typeName: "etcdserverpb.AuthUserListResponse", header: headers.now(), users };
    }),
    unary(
      method.userDelete,
      changes("administrator"),
      async ({ name }, client): Promise<Written<AuthUserDeleteResponse>> => {
        await found(name);
        if (store.isOn && name === ROOT) throw etcdError("invalidAuthManagement");
        await administration.deleteUser(callerOf(client), name);
        return { $typeName: "etcdserverpb.AuthUserDeleteResponse", header: headers.now() };
      },
    ),
    unary(
      method.userChangePassword,
      changes("administrator"),
      async (
        { name, password, hashedPassword },
        client,
      ): Promise<Written<AuthUserChangePasswordResponse>> => {
        rejectHash(hashedPassword);
        await found(name);
        // As in etcd, setting an empty password removes the user's password.
        await logins.storePassword(callerOf(client), name, password === "" ? undefined : password);
        return { $typeName: "etcdserverpb.AuthUserChangePasswordResponse", header: headers.now() };
      },
    ),
    unary(
      method.userGrantRole,
      changes("administrator"),
      async ({ user, role }, client): Promise<Written<AuthUserGrantRoleResponse>> => {
        if (role === ROOT) {
          await found(user);
          // Has no effect if the role exists.
          await administration.setRole(callerOf(client), ROOT, implicitRoot, 0);
        }
        await changeRecord(store, callerOf(client), ["user", user], (before) => {
          if (before === undefined) throw etcdError("userNotFound");
          if (store.find("role", role) === undefined) throw etcdError("roleNotFound");
          return before.roles.includes(role) ? undefined : { ...before, roles: [...before.roles, role] };
        });
        return { $typeName: "etcdserverpb.AuthUserGrantRoleResponse", header: headers.now() };
      },
    ),
    unary(
      method.userRevokeRole,
      changes("administrator"),
      async ({ name, role }, client): Promise<Written<AuthUserRevokeRoleResponse>> => {
        const caller = callerOf(client);
        await changeRecord(store, caller, ["user", name], async (before) => {
          if (store.isOn && name === ROOT && role === ROOT) throw etcdError("invalidAuthManagement");
          if (before === undefined) throw etcdError("userNotFound");
          if (!before.roles.includes(role)) throw etcdError("roleNotGranted");
          const roles = before.roles.filter((each) => each !== role);
          await checkAdministratorIsLeft(store, caller, { user: name, roles });
          return { ...before, roles };
        });
        return { $typeName: "etcdserverpb.AuthUserRevokeRoleResponse", header: headers.now() };
      },
    ),
  ];
}

/** Rejects pre-hashed passwords: etcd uses bcrypt, which Quorate cannot verify. */
function rejectHash(hashedPassword: string): void {
  if (hashedPassword !== "") throw unimplemented("hashed passwords are not supported: send the password");
}
