import type { IncomingMessage, ServerResponse } from "node:http";
import { TLSSocket } from "node:tls";
import type { JsonObject, JsonValue } from "@bufbuild/protobuf";
import { AuthService } from "@quorate/proto";
import { type Caller, nobody } from "../../operations/auth/callers.js";
import { outcomeOf, RequestError } from "../../operations/errors.js";
import type { NodeInfo } from "../../operations/node-info.js";
import type { Dialling } from "../../transport/dialling.js";
import { acquisitions } from "./acquisitions.js";
import { auditRecords } from "./audit-records.js";
import { children } from "./children.js";
import { configurations } from "./configurations.js";
import { type ConsoleBackend, type ConsoleCaller, ConsoleClient, type Reader } from "./console-client.js";
import { TokenCookie } from "./cookie.js";
import { deletionBelow } from "./deletions.js";
import type { ConsoleMode } from "./exposure.js";
import { admit, type GuardSettings } from "./guard.js";
import { holdings } from "./holdings.js";
import { answer, answerProblem, numberIn, readJson, readShortJson, textIn } from "./json-request.js";
import { withinRate } from "./pacing.js";
import { PageFiles } from "./page-files.js";
import { placesOf, rightsAt } from "./places.js";
import { callWithJson, isChange, protocolCall } from "./protocol-calls.js";
import { queues } from "./queues.js";
import type { RevisionTimes } from "./revision-times.js";
import { search } from "./search.js";
import { signIn } from "./sign-in.js";
import { sizes } from "./sizes.js";
import { Survey } from "./survey.js";
import { workGroups } from "./work-groups.js";

/** The parts of a node that the console needs, and how it is set up. */
export interface ConsoleSettings
  extends ConsoleBackend,
    Pick<GuardSettings, "clientsNeedCertificates" | "clientsAreLocal" | "hosts"> {
  readonly node: Pick<NodeInfo, "name" | "readiness">;
  readonly mode: ConsoleMode;
  readonly clusterId: number;
  /** How other members are dialled at their client endpoints. */
  readonly dialling: Dialling;
  /** The file of the audit log; "" for none, "-" for stdout. */
  readonly auditLog: string;
  readonly times: RevisionTimes;
}

/** Revisions whose times are told in one answer. */
const TIMES_MAX = 2_000;

/** One request of the page. */
interface Visit {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly visitor: ConsoleCaller;
  /** Who was admitted; nobody where a route is open. */
  readonly caller: Caller;
  readonly reader: Reader;
}

type Route = (given: JsonObject, visit: Visit) => Promise<JsonValue>;

const { whoAmI } = AuthService.method;

const api = "/console/api/";

/**
 * What a node answers by itself, as at its client port: it is wanted most when there is no quorum to confirm
 * who asks.
 */
const withoutQuorum: ReadonlySet<string> = new Set(["survey", "Cluster/status", "Cluster/members"]);

/**
 * The console: a page at "/", its files below "/console/", and what it asks for below "/console/api/". Each
 * request there is a POST with a JSON object. Whatever the page does is a call of the protocol, made with the
 * token of whoever looks at it.
 */
export class Console {
  readonly #settings: ConsoleSettings;
  readonly #files = new PageFiles();
  readonly #survey: Survey;
  readonly #cookie: TokenCookie;
  readonly #guard: GuardSettings;

  /** Those that need a user while authentication is on. */
  readonly #routes: Readonly<Record<string, Route>> = {
    search: (given, { reader }) => search(given, reader),
    holdings: (given, { visitor, reader }) =>
      holdings(given, reader, (page) =>
        this.#survey.clients(this.#settings.node.name, visitor.token, reader, page),
      ),
    acquisitions: (given, { reader }) => acquisitions(given, reader, this.#settings.operations.state),
    queues: (given, { reader }) => queues(given, reader),
    configurations: (given, { reader }) => configurations(given, reader),
    "work-groups": (given, { reader }) => workGroups(given, reader),
    sizes: (given, { reader }) => sizes(given, reader),
    deletion: (given, { reader }) => deletionBelow(given, reader, this.#settings.operations),
    rights: async ({ path }, { reader }) => {
      const { auth } = this.#settings.operations.state;
      if (this.#isReadOnly) return { write: false, delete: false, quota: false };
      if (!auth.isOn) return { write: true, delete: true, quota: true };
      return rightsAt(auth.person((await reader.call(whoAmI, {})).user), textIn(path));
    },
    times: async ({ revisions }) => {
      const asked = Array.isArray(revisions) ? revisions.slice(0, TIMES_MAX) : [];
      return { times: asked.map((revision) => this.#settings.times.timeOf(numberIn(revision)) ?? 0) };
    },
    survey: async (_, { visitor: { token }, caller, reader }) => {
      const { node, operations } = this.#settings;
      // To ask for reports in vain would fill the audit log with refusals. A certificate cannot be passed on.
      const reports = !this.#isAdministrator(caller)
        ? "none"
        : operations.state.auth.isOn && token === undefined
          ? "own"
          : "all";
      return await this.#survey.take(node.name, token, reader, reports);
    },
    audit: async (given, { reader }) => {
      const { administrator } = await reader.call(whoAmI, {});
      if (administrator) return auditRecords(this.#settings.auditLog, given);
      throw new RequestError("PERMISSION_DENIED", "only an administrator may read the audit log");
    },
  };

  readonly #openRoutes: Readonly<Record<string, Route>> = {
    me: (_, { visitor }) => this.#me(visitor),
    "sign-in": async (given, { request, response, visitor, reader }) => {
      const token = await signIn(given, reader, (shown) => this.#readerFor({ ...visitor, token: shown }));
      response.setHeader("set-cookie", this.#cookie.write(token, request));
      return this.#me({ ...visitor, token });
    },
    "sign-out": async (_, { request, response }) => {
      response.setHeader("set-cookie", this.#cookie.write(undefined, request));
      return {};
    },
  };

  constructor(settings: ConsoleSettings) {
    const { operations, clusterId, dialling } = settings;
    this.#settings = settings;
    this.#survey = new Survey(dialling);
    this.#cookie = new TokenCookie(clusterId);
    this.#guard = { ...settings, isSecured: () => operations.state.auth.isOn };
  }

  /** Answers a request, whatever its path. */
  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url?.split("?", 1)[0] ?? "";
    try {
      if (path.startsWith(api)) {
        if (request.method !== "POST") answer(response, 405, { error: "only POST" });
        else await this.#answer(path.slice(api.length), request, response);
        return;
      }
      if (request.method !== "GET" && request.method !== "HEAD") {
        answer(response, 405, { error: "only GET" });
        return;
      }
      const name = path === "/" ? "" : /^\/console\/([\w./-]+)$/.exec(path)?.[1];
      if (name !== undefined && (await this.#files.serve(name, request, response))) return;
      answer(response, 404, { error: "not found: there are /, /livez, /readyz and /metrics" });
    } catch (thrown) {
      answerProblem(response, thrown);
    }
  }

  close(): void {
    this.#survey.close();
  }

  get #isReadOnly(): boolean {
    return this.#settings.mode === "read-only";
  }

  async #answer(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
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
      answer(response, 200, await open(await readShortJson(request), visit));
      return;
    }
    const route = Object.hasOwn(this.#routes, name) ? this.#routes[name] : undefined;
    const method = protocolCall(name);
    const isKnown = route !== undefined || method !== undefined;
    // Some calls are open to whoever reaches the client port. Others may reach this one: what they send is
    // not even read, and no name that they make up is recorded.
    const caller = await this.#admitted(isKnown ? name : "", visitor);
    // The routes only read, so every change arrives as a call of the protocol.
    if (this.#isReadOnly && method !== undefined && isChange(method)) {
      throw new RequestError(
        "PERMISSION_DENIED",
        "this node runs with --console read-only: make changes with the quorate command",
      );
    }
    if (!withoutQuorum.has(name)) await reader.call(whoAmI, {});
    const given = await readJson(request);
    if (route !== undefined) answer(response, 200, await route(given, { ...visit, caller }));
    else if (method !== undefined) answer(response, 200, await callWithJson(method, given, reader));
    else if (name === "KV/children") answer(response, 200, await children(given, reader));
    else throw new RequestError("INVALID_ARGUMENT", `the console has no call ${name}`);
  }

  /** Who asks, as far as this node knows. A refusal is recorded under the name of the request. */
  async #admitted(name: string, visitor: ConsoleCaller): Promise<Caller> {
    const policy = name === "audit" ? "administrator" : "user";
    // What it leads to is limited and recorded call by call.
    const call = { method: `${api.slice(1)}${name}`, policy, changes: false, isLimited: false } as const;
    return await outcomeOf<Caller>((done) =>
      this.#settings.guard.admit(call, visitor, visitor.address, done),
    );
  }

  #readerFor(visitor: ConsoleCaller): Reader {
    return new ConsoleClient(this.#settings, visitor);
  }

  /** Who looks, and where that user may begin; nothing of the cluster for a stranger. */
  async #me(visitor: ConsoleCaller): Promise<JsonObject> {
    const { node, operations } = this.#settings;
    const { auth } = operations.state;
    try {
      const { user, roles, administrator } = await this.#who(visitor);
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

  /** Who asks; while there is no quorum, as far as this node knows, and without the names of the roles. */
  async #who(visitor: ConsoleCaller): Promise<{ user: string; administrator: boolean; roles?: string[] }> {
    try {
      return await this.#readerFor(visitor).call(whoAmI, {});
    } catch (thrown) {
      if (!(thrown instanceof RequestError) || thrown.code !== "NO_QUORUM") throw thrown;
      const { callers } = this.#settings.guard;
      const caller = await outcomeOf<Caller>((done) => callers.identify(visitor, done));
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
