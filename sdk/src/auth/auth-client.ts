import { createHash } from "node:crypto";
import type { Message } from "@bufbuild/protobuf";
import {
  AuthService,
  type GrpcMethod,
  grpcServiceDefinition,
  type Rule as RuleMessage,
  type Token as TokenMessage,
  Right as WireRight,
} from "#proto";
import type { UnaryRunner } from "../calls/unary-runner.ts";
import { traffic } from "../connection/traffic.ts";
import { Internal } from "../errors/quorate-error.ts";
import { wirePath } from "../kv/request.ts";
import type { CallOptions } from "../process/call-options.ts";
import { authCalls } from "./arguments.ts";
import type { Auth, Decision, Identity, Right, RoleRule, SavedAuth, Token, User, UserRole } from "./auth.ts";
import { loginCall } from "./password-login.ts";

const service = grpcServiceDefinition(AuthService);

const toWire: Readonly<Record<Right, WireRight>> = {
  list: WireRight.LIST,
  read: WireRight.READ,
  watch: WireRight.WATCH,
  write: WireRight.WRITE,
  delete: WireRight.DELETE,
  quota: WireRight.QUOTA,
};

/** Implements {@link Auth} with unary requests to any available node. */
export class AuthClient implements Auth {
  /** @internal */
  static readonly tracedAs = "auth";
  readonly #unary: UnaryRunner;

  constructor(unary: UnaryRunner) {
    this.#unary = unary;
  }

  async whoAmI(...args: Parameters<Auth["whoAmI"]>): Promise<Identity> {
    const [options] = authCalls.whoAmI(...args);
    const request = { $typeName: "quorate.v1.WhoAmIRequest" } as const;
    // The SDK asks by itself when a watch has moved, which must not cost a handshake.
    const call = {
      method: service.whoAmI,
      request,
      mutation: false,
      needsQuorum: true,
      traffic: traffic.background,
    };
    const response = await this.#unary.call(call, options);
    const { enabled, user, roles, administrator, tokenId } = response;
    return { enabled, user, roles, administrator, ...(tokenId === "" ? {} : { tokenId }) };
  }

  async enable(...args: Parameters<Auth["enable"]>): ReturnType<Auth["enable"]> {
    const [user = "", { token, ...options }] = authCalls.enable(...args);
    const tokenHash = token === undefined ? "" : createHash("sha256").update(token).digest("hex");
    const request = { $typeName: "quorate.v1.EnableRequest", user, tokenHash } as const;
    const response = await this.#changeSecret(service.enable, request, options);
    return { user: response.user, token: token ?? response.token };
  }

  async disable(...args: Parameters<Auth["disable"]>): Promise<void> {
    const [options] = authCalls.disable(...args);
    await this.#change(service.disable, { $typeName: "quorate.v1.DisableRequest" }, options);
  }

  async setUser(...args: Parameters<Auth["setUser"]>): Promise<void> {
    const [name, roles, { requestsPerSecondMax = 0, ...options }] = authCalls.setUser(...args);
    const user = {
      ...({ $typeName: "quorate.v1.User", name } as const),
      roles: [...roles],
      requestsPerSecondMax: BigInt(requestsPerSecondMax),
    };
    await this.#change(service.setUser, { $typeName: "quorate.v1.SetUserRequest", user }, options);
  }

  async deleteUser(...args: Parameters<Auth["deleteUser"]>): Promise<void> {
    const [name, options] = authCalls.deleteUser(...args);
    await this.#change(service.deleteUser, { $typeName: "quorate.v1.DeleteUserRequest", name }, options);
  }

  async listUsers(...args: Parameters<Auth["listUsers"]>): Promise<User[]> {
    const [options] = authCalls.listUsers(...args);
    const { users } = await this.#query(
      service.listUsers,
      { $typeName: "quorate.v1.ListUsersRequest" },
      options,
    );
    return users.map(({ name, roles, requestsPerSecondMax: rate }) => ({
      name,
      roles,
      requestsPerSecondMax: rate === 0n ? undefined : Number(rate),
    }));
  }

  async setRole(...args: Parameters<Auth["setRole"]>): Promise<void> {
    const [name, { administrator = false, rules = [], ...options }] = authCalls.setRole(...args);
    const role = {
      ...({ $typeName: "quorate.v1.AuthRole", name, administrator } as const),
      rules: rules.map(
        ({ rights, path, deny = false, recursive = deny }): RuleMessage => ({
          ...({ $typeName: "quorate.v1.Rule", path: wirePath(path), recursive, deny } as const),
          rights: rights.map((right) => toWire[right]),
        }),
      ),
    };
    await this.#change(service.setRole, { $typeName: "quorate.v1.SetRoleRequest", role }, options);
  }

  async deleteRole(...args: Parameters<Auth["deleteRole"]>): Promise<void> {
    const [name, options] = authCalls.deleteRole(...args);
    await this.#change(service.deleteRole, { $typeName: "quorate.v1.DeleteRoleRequest", name }, options);
  }

  async listRoles(...args: Parameters<Auth["listRoles"]>): Promise<UserRole[]> {
    const [options] = authCalls.listRoles(...args);
    const { roles } = await this.#query(
      service.listRoles,
      { $typeName: "quorate.v1.ListRolesRequest" },
      options,
    );
    return roles.map(({ name, administrator, rules }) => ({ name, administrator, rules: rules.map(ruleOf) }));
  }

  async createToken(...args: Parameters<Auth["createToken"]>): ReturnType<Auth["createToken"]> {
    const [user, { note = "", ttlMs = 0, ...options }] = authCalls.createToken(...args);
    const request = {
      ...({ $typeName: "quorate.v1.CreateTokenRequest", user, note } as const),
      ttlMs: BigInt(Math.ceil(ttlMs)),
    };
    const { token, secret } = await this.#changeSecret(service.createToken, request, options);
    if (token === undefined) throw new Internal("auth.createToken: the response has no token");
    return { ...tokenOf(token), secret };
  }

  async deleteToken(...args: Parameters<Auth["deleteToken"]>): Promise<boolean> {
    const [id, options] = authCalls.deleteToken(...args);
    const request = { $typeName: "quorate.v1.DeleteTokenRequest", id } as const;
    return (await this.#change(service.deleteToken, request, options)).deleted;
  }

  async listTokens(...args: Parameters<Auth["listTokens"]>): Promise<Token[]> {
    const [options] = authCalls.listTokens(...args);
    const { tokens } = await this.#query(
      service.listTokens,
      { $typeName: "quorate.v1.ListTokensRequest" },
      options,
    );
    return tokens.map(tokenOf);
  }

  async setPassword(...args: Parameters<Auth["setPassword"]>): Promise<void> {
    const [user, password = "", { currentPassword = "", ...options }] = authCalls.setPassword(...args);
    const request = { $typeName: "quorate.v1.SetPasswordRequest", user, password, currentPassword } as const;
    await this.#changeSecret(service.setPassword, request, options);
  }

  async login(...args: Parameters<Auth["login"]>): ReturnType<Auth["login"]> {
    const [user, password, { ttlMs = 0, ...options }] = authCalls.login(...args);
    const response = await this.#unary.call(loginCall(user, password, ttlMs), options);
    const expiresAt = response.token === "" ? undefined : new Date(Date.now() + Number(response.ttlMs));
    return { token: response.token, expiresAt };
  }

  async save(...args: Parameters<Auth["save"]>): Promise<SavedAuth> {
    const [{ revision = 0, ...options }] = authCalls.save(...args);
    const records: string[] = [];
    for (let next = ""; ;) {
      const request = { $typeName: "quorate.v1.SaveRequest", revision: BigInt(revision), next } as const;
      const response = await this.#query(service.save, request, options);
      records.push(...response.records);
      if (response.next === "") return { enabled: response.enabled, records };
      next = response.next;
    }
  }

  async restore(...args: Parameters<Auth["restore"]>): ReturnType<Auth["restore"]> {
    const [records, { enabled = false, add = false, ...options }] = authCalls.restore(...args);
    const request = {
      ...({ $typeName: "quorate.v1.RestoreRequest", enabled, add } as const),
      records: [...records],
    };
    const { token, tokenId } = await this.#change(service.restore, request, options);
    return token === "" ? undefined : { id: tokenId, secret: token };
  }

  async check(...args: Parameters<Auth["check"]>): Promise<Decision> {
    const [user, right, path, { recursive = false, ...options }] = authCalls.check(...args);
    const { allowed, rule } = await this.#query(
      service.check,
      {
        ...({ $typeName: "quorate.v1.CheckRequest", user, right: toWire[right] } as const),
        path: wirePath(path),
        recursive,
      },
      options,
    );
    return { allowed, rule: rule === undefined ? undefined : ruleOf(rule) };
  }

  #query<Request extends Message, Response extends Message>(
    method: GrpcMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    return this.#unary.call({ method, request, mutation: false, needsQuorum: true }, options);
  }

  #change<Request extends Message, Response extends Message>(
    method: GrpcMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    return this.#unary.call({ method, request, mutation: true }, options);
  }

  /** Makes a change whose request or response contains a token or a password. */
  #changeSecret<Request extends Message, Response extends Message>(
    method: GrpcMethod<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    return this.#unary.call({ method, request, mutation: true, hasSecret: true }, options);
  }
}

function ruleOf({ rights, path, recursive, deny }: RuleMessage): Required<RoleRule> {
  const known = Object.keys(toWire) as Right[];
  return { rights: known.filter((right) => rights.includes(toWire[right])), path, recursive, deny };
}

function tokenOf({ id, user, note, createdMs, expiresMs }: TokenMessage): Token {
  const expiresAt = expiresMs === 0n ? undefined : new Date(Number(expiresMs));
  return { id, user, note, createdAt: new Date(Number(createdMs)), expiresAt };
}
