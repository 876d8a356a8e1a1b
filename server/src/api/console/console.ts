import type { IncomingMessage, ServerResponse } from "node:http";
import { TLSSocket } from "node:tls";
import type { JsonObject } from "@bufbuild/protobuf";
import { checkStore } from "#common/health/store-checks";
import { AuthService } from "#proto";
import { type Caller, nobody } from "../../operations/auth/callers.ts";
import type { Logins } from "../../operations/auth/logins.ts";
import { type Call, local } from "../../operations/calls.ts";
import { outcomeOf, RequestError } from "../../operations/errors.ts";
import type { NodeInfo } from "../../operations/node-info.ts";
import { revisionAtTime } from "../../operations/revision-times.ts";
import type { MemberQuery } from "../native/cluster/member-query.ts";
import { acquisitions } from "./acquisitions.ts";
import { applications } from "./applications.ts";
import { auditRecords } from "./audit-records.ts";
import { children } from "./children.ts";
import { publishConfig } from "./config-publishing.ts";
import { configurations, configurationsOf } from "./configurations.ts";
import { type ConsoleBackend, type ConsoleCaller, ConsoleClient, type Reader } from "./console-client.ts";
import { TokenCookie } from "./cookie.ts";
import { deletionBelow } from "./deletions.ts";
import type { ConsoleMode } from "./exposure.ts";
import { Finder } from "./finder.ts";
import { admit, type GuardSettings } from "./guard.ts";
import { holdings } from "./holdings.ts";
import { jobs } from "./jobs.ts";
import { numberIn, readJson, readShortJson, sendJson, sendProblem, textIn } from "./json-request.ts";
import { locks } from "./locks.ts";
import { withinRate } from "./pacing.ts";
import { PageFiles } from "./page-files.ts";
import { placesOf, rightsAt } from "./places.ts";
import { callWithJson, isChange, protocolCall } from "./protocol-calls.ts";
import { queues } from "./queues.ts";
import { readableQuotas } from "./quotas.ts";
import { search } from "./search.ts";
import { services } from "./services.ts";
import { sessionClients } from "./session-clients.ts";
import { signIn } from "./sign-in.ts";
import { sizes } from "./sizes.ts";
import { storeReader } from "./store-reader.ts";
import { subtreeChanges } from "./subtree-changes.ts";
import { sessionAddresses, survey } from "./survey.ts";
import { workGroups } from "./work-groups.ts";

/** The console's dependencies and configuration. */
export interface ConsoleSettings
  extends ConsoleBackend,
    Pick<GuardSettings, "clientsNeedCertificates" | "clientsAreLocal" | "hosts"> {
  readonly node: Pick<NodeInfo, "name" | "leader" | "status">;
  readonly logins: Pick<Logins, "end">;
  readonly mode: ConsoleMode;
  readonly clusterId: number;
  /** The file of the audit log; "" for none, "-" for stdout. */
  readonly auditLog: () => string;
  readonly query: MemberQuery;
}

/** Maximum number of revision timestamps per response. */
const TIMES_MAX = 2_000;

/** One request from the browser. */
interface Visit {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly visitor: ConsoleCaller;
  /** The authenticated caller; anonymous on a public route. */
  readonly caller: Caller;
  readonly reader: Reader;
}

type Route = (given: JsonObject, visit: Visit) => Promise<JsonObject>;

const { whoAmI } = AuthService.method;

const api = "/console/api/";

/** The requests that a node serves from its own state. Operators need them most when there is no quorum. */
const withoutQuorum: ReadonlySet<string> = new Set(["survey", "Cluster/status", "Cluster/members"]);

/**
 * The reads that fall back to this node's state when there is no quorum, like a serializable read at the
 * client port. Their responses then have `stale: true`.
 */
const staleReads: ReadonlySet<string> = new Set([
  ...["KV/get", "KV/list", "KV/children", "search", "rights", "times", "revision-at", "clients"],
  ...["services", "configurations", "queues", "work-groups", "jobs"],
]);

/**
 * The console: a page at "/", its files below "/console/", and its API below "/console/api/". Each API
 * request is a POST with a JSON object, and is served with the permissions of the signed-in user.
 */
export class Console {
  readonly #settings: ConsoleSettings;
  readonly #files = new PageFiles();
  readonly #cookie: TokenCookie;
  readonly #guard: GuardSettings;

  /** The routes that require a user while authentication is enabled. */
  readonly #routes: Readonly<Record<string, Route>> = {
    search: (given, { reader }) => search(given, reader),
    "KV/children": (given, { reader }) => children(given, reader),
    holdings: (given, { reader }) =>
      holdings(given, reader, (ids) => sessionAddresses(this.#settings.query, reader, ids)),
    clients: (given, { caller }) => sessionClients(given, caller.user, this.#settings.operations.state),
    services: this.#finding(services),
    locks: this.#finding(locks),
    changes: (given, { reader }) => subtreeChanges(given, reader, this.#settings.operations),
    "revision-at": ({ timeMs }) =>
      this.#settings.operations.state.afterApply((view) => revisionAtTime(view, numberIn(timeMs, "timeMs"))),
    publish: (given, { reader }) => publishConfig(given, reader),
    "configurations-of": async ({ paths }, { caller }) => {
      const given = Array.isArray(paths) ? paths.map((path) => textIn(path, "a path")) : [];
      return { directories: await configurationsOf(given, caller.user, this.#settings.operations.state) };
    },
    acquisitions: (given, { reader }) => acquisitions(given, reader, this.#settings.operations.state),
    queues: this.#finding(queues),
    jobs: this.#finding(jobs),
    configurations: this.#finding(configurations),
    "work-groups": this.#finding(workGroups),
    sizes: (given, { reader }) => sizes(given, reader, this.#settings.operations.state),
    quotas: (_, { caller }) => readableQuotas(caller.user, this.#settings.operations.state),
    deletion: (given, { reader }) => deletionBelow(given, reader, this.#settings.operations),
    rights: async ({ path }, { caller }) => {
      const { state } = this.#settings.operations;
      if (this.#isReadOnly) return { write: false, delete: false, quota: false };
      const [configuration = ""] = await configurationsOf(
        path === "/" ? [] : [textIn(path)],
        caller.user,
        state,
      );
      const { auth } = state;
      if (!auth.isOn) return { write: true, delete: true, quota: true, configuration };
      return { ...rightsAt(auth.person(caller.user), textIn(path)), configuration };
    },
    times: async ({ revisions }) => {
      const requested = Array.isArray(revisions) ? revisions.slice(0, TIMES_MAX) : [];
      const wanted = requested.map((revision) => numberIn(revision));
      const { state } = this.#settings.operations;
      return {
        times: await state.afterApply((view) => wanted.map((revision) => view.timeOf(revision) ?? 0)),
      };
    },
    findings: async (_, { reader }) => ({
      findings: (await checkStore(storeReader(reader))).map((each) => ({ ...each })),
    }),
    survey: (_, { reader }) => survey(this.#settings.node.name, reader),
    applications: (given, { reader }) => applications(given, reader, this.#settings.query),
    audit: async (given, { reader }) => {
      const { administrator } = await reader.call(whoAmI, {});
      if (administrator) return auditRecords(this.#settings.auditLog(), given);
      throw new RequestError("PERMISSION_DENIED", "only an administrator may read the audit log");
    },
  };

  readonly #openRoutes: Readonly<Record<string, Route>> = {
    me: (_, { visitor }) => this.#me(visitor),
    // The sign-in form polls this. Unlike a rejected `me`, it is not audited.
    secured: async () => ({ secured: this.#settings.operations.state.auth.isOn }),
    "sign-in": async (given, { request, response, visitor, reader }) => {
      const token = await signIn(given, reader, (shown) => this.#who({ ...visitor, token: shown }));
      response.setHeader("set-cookie", this.#cookie.write(token, request));
      return this.#me({ ...visitor, token });
    },
    "sign-out": async (_, { request, response, visitor }) => {
      // If this fails, the cookie stays, so that the user can try again.
      const isEnded = await this.#settings.logins.end(visitor.token ?? "");
      const { user } = await this.#settings.guard.callers.recognize({ ...visitor, token: undefined });
      response.setHeader("set-cookie", this.#cookie.write(undefined, request));
      return { hasCertificate: user !== "", keepsToken: visitor.token !== undefined && !isEnded };
    },
  };

  constructor(settings: ConsoleSettings) {
    const { operations, clusterId } = settings;
    this.#settings = settings;
    this.#cookie = new TokenCookie(clusterId);
    this.#guard = { ...settings, isSecured: () => operations.state.auth.isOn };
  }

  /** Handles a request for any console path. */
  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url?.split("?", 1)[0] ?? "";
    try {
      if (path.startsWith(api)) {
        if (request.method !== "POST") sendJson(response, 405, { error: "this path accepts only POST" });
        else await this.#respond(path.slice(api.length), request, response);
        return;
      }
      if (request.method !== "GET" && request.method !== "HEAD") {
        sendJson(response, 405, { error: "this path accepts only GET" });
        return;
      }
      const page = request.url === "/?add-slash" ? "add-slash.js" : "";
      const name = path === "/" ? page : /^\/console\/([\w./-]+)$/.exec(path)?.[1];
      if (name !== undefined && (await this.#files.serve(name, request, response))) return;
      sendJson(response, 404, { error: "not found: this port serves /, /livez, /readyz and /metrics" });
    } catch (thrown) {
      sendProblem(response, thrown);
    }
  }

  /** Makes a route of a list. The request's `path` limits the search. */
  #finding(list: (finder: Finder) => Promise<JsonObject[]>): Route {
    return async ({ path }, { reader, caller: { user } }) => {
      const finder = new Finder({
        reader,
        user,
        state: this.#settings.operations.state,
        path: textIn(path, "path"),
      });
      const found = await list(finder);
      return { found, isAll: finder.isAll };
    };
  }

  get #isReadOnly(): boolean {
    return this.#settings.mode === "read-only";
  }

  async #respond(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    admit(request, this.#guard);
    const visitor = { token: this.#cookie.read(request), ...connectionOf(request) };
    const reader = this.#readerFor(visitor);
    const visit = {
      request,
      response,
      visitor,
      caller: nobody,
      reader: new ConsoleClient(this.#settings, visitor, withinRate()),
    };
    const open = Object.hasOwn(this.#openRoutes, name) ? this.#openRoutes[name] : undefined;
    if (open !== undefined) {
      sendJson(response, 200, await open(await readShortJson(request), visit));
      return;
    }
    const route = Object.hasOwn(this.#routes, name) ? this.#routes[name] : undefined;
    const method = protocolCall(name);
    const isKnown = route !== undefined || method !== undefined;
    // Some calls need no credentials on the client port, but this port may be reachable more widely.
    // Authenticate first, so that an anonymous body is never read, and arbitrary route names are not audited.
    const caller = await this.#admitted(isKnown ? name : "", visitor);
    // `publish` is the only route that writes.
    if (this.#isReadOnly && (method === undefined ? name === "publish" : isChange(method))) {
      throw new RequestError(
        "PERMISSION_DENIED",
        "this node runs with --console read-only: make changes with the quorate command",
      );
    }
    const isStale = !withoutQuorum.has(name) && !(await this.#confirm(reader, staleReads.has(name)));
    const given = await readJson(request);
    let result: JsonObject;
    if (route !== undefined) {
      const paced = new ConsoleClient(this.#settings, visitor, withinRate(), isStale);
      result = await route(given, { ...visit, caller, reader: paced });
    } else if (method !== undefined) {
      const local = isStale ? { consistency: "CONSISTENCY_SERIALIZABLE" } : {};
      result = await callWithJson(method, { ...given, ...local }, reader);
    } else throw new RequestError("INVALID_ARGUMENT", `the console has no call ${name}`);
    sendJson(response, 200, isStale ? { ...result, stale: true } : result);
  }

  /**
   * Confirms with a quorum that this node's state, and so the user's permissions, are current. Without a
   * quorum it returns false if `mayBeStale`, and otherwise throws.
   */
  async #confirm(reader: Reader, mayBeStale: boolean): Promise<boolean> {
    const { leader, status } = this.#settings.node;
    if (mayBeStale && (leader === 0 || status.unheard)) return false;
    try {
      await reader.call(whoAmI, {});
      return true;
    } catch (thrown) {
      if (mayBeStale && thrown instanceof RequestError && thrown.code === "NO_QUORUM") return false;
      throw thrown;
    }
  }

  /** Identifies the caller from this node's state. A rejection is audited under the name of the request. */
  async #admitted(name: string, visitor: ConsoleCaller): Promise<Caller> {
    const policy = name === "audit" || name === "applications" ? "administrator" : "user";
    // The calls that the route makes are limited and audited individually.
    const call = local<Call>({ method: `${api.slice(1)}${name}`, policy, changes: false, isLimited: false });
    return await outcomeOf<Caller>((done) =>
      this.#settings.guard.admit(call, visitor, visitor.address, {}, done),
    );
  }

  #readerFor(visitor: ConsoleCaller): Reader {
    return new ConsoleClient(this.#settings, visitor);
  }

  /**
   * Returns the user and the subtrees that the user may browse. Reveals nothing about the cluster to
   * anonymous callers.
   */
  async #me(visitor: ConsoleCaller): Promise<JsonObject> {
    const { node, operations } = this.#settings;
    try {
      const { user, roles, administrator } = await this.#who(visitor);
      const { auth } = operations.state;
      const seen = auth.isOn ? placesOf(auth.person(user)) : { places: ["/"] };
      const me = {
        secured: auth.isOn,
        signedIn: true,
        user,
        administrator,
        ...seen,
        node: node.name,
        ...(this.#isReadOnly ? { readOnly: true } : {}),
      };
      return roles === undefined ? me : { ...me, roles };
    } catch (thrown) {
      if (thrown instanceof RequestError && thrown.code === "UNAUTHENTICATED") {
        return { secured: true, signedIn: false };
      }
      throw thrown;
    }
  }

  /** Returns the calling user. Without a quorum, reads this node's local state and omits the role names. */
  async #who(visitor: ConsoleCaller): Promise<{ user: string; administrator: boolean; roles?: string[] }> {
    try {
      return await this.#readerFor(visitor).call(whoAmI, {});
    } catch (thrown) {
      if (!(thrown instanceof RequestError) || thrown.code !== "NO_QUORUM") throw thrown;
      const { callers } = this.#settings.guard;
      const problem = callers.checkOpenCall(visitor.address);
      if (problem !== undefined) throw problem;
      const caller = await callers.recognize(visitor);
      if (caller.user === "" && this.#settings.operations.state.auth.isOn) {
        throw new RequestError(
          "UNAUTHENTICATED",
          "this node has no quorum, and the token is not valid according to its local copy",
        );
      }
      return { user: caller.user, administrator: this.#isAdministrator(caller) };
    }
  }

  #isAdministrator({ user }: Caller): boolean {
    const { auth } = this.#settings.operations.state;
    return !auth.isOn || auth.person(user)?.isAdministrator === true;
  }
}

function connectionOf({ socket }: IncomingMessage): Omit<ConsoleCaller, "token"> {
  const { remoteAddress = "", remotePort = 0 } = socket;
  const name: unknown =
    socket instanceof TLSSocket && socket.authorized && socket.getPeerCertificate().subject?.CN;
  return {
    address: `${remoteAddress}:${remotePort}`,
    certificateName: () => (typeof name === "string" ? name : undefined),
  };
}
